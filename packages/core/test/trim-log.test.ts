/** A document whose log was trimmed with an earlier snapshot behaves like one that was loaded from it. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Doc, defineSchema, text, VersionVector } from '../src/index.ts'
import { trimLog } from '../src/internal.ts'
import { newActor } from '../src/system.ts'

const schema = defineSchema({ body: text() })
const create = (actor = newActor('author')) => new Doc({ actor, incarnation: 'life', schema })
type Note = ReturnType<typeof create>
const write = (doc: Note, words: string): Uint8Array => doc.change(({ body }) => body.insert(0, words))!.slice()

function rollBack(doc: Note): void {
  const failing = () =>
    doc.change(({ body }) => {
      body.insert(0, 'never')
      throw new Error('given up')
    })
  expect(failing).toThrow('given up')
}

test('random histories keep their state, later changes and rollbacks', async () => {
  const step = fc.record({ author: fc.nat(2), catchesUp: fc.boolean(), covers: fc.nat(2) })
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), (steps) => {
      const [doc, stored, whole] = [create(), create(), create()]
      const authors = [doc, create(), create()]
      const later: Uint8Array[] = []
      for (const [i, { author, catchesUp, covers }] of steps.entries()) {
        if (catchesUp && author > 0) authors[author]!.apply(whole.snapshot())
        const change = write(authors[author]!, `${i}`)
        for (const each of [doc, whole]) each.apply(change)
        later.push(change)
        if (covers === 0) continue
        for (const covered of later.splice(0, covers)) stored.apply(covered)
        expect(trimLog(doc, stored.snapshot(), stored.chain())).toBe(Buffer.concat(later).length)
        expect(doc.changesSince(new VersionVector())).toBeUndefined()
        expect(doc.changesSince(stored.version())).toEqual(whole.changesSince(stored.version()))
        if (i % 2 === 0) rollBack(doc)
        expect(doc.snapshot()).toEqual(whole.snapshot())
      }
    }),
    { numRuns: 25 },
  )
})

test.each<[string, (doc: Note, other: Note) => void]>([
  ['is ahead', (_, other) => write(other, 'b')],
  ['has a fork', (doc, other) => [write(doc, 'b'), write(other, 'c')]],
  ['is older than the log', (doc) => [write(doc, 'b'), doc.compact()]],
])('a snapshot that %s is not used', (_, prepare) => {
  const doc = create()
  const other = Doc.load(write(doc, 'a'), { actor: doc.actor, schema })
  prepare(doc, other)
  const before = doc.snapshot()
  expect(trimLog(doc, other.snapshot(), other.chain())).toBeUndefined()
  rollBack(doc)
  expect(doc.snapshot()).toEqual(before)
})
