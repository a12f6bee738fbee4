// Integration test: many random inputs.
/**
 * Random histories of rich text in which people suggest changes, accept and reject them, and others write at the same
 * time.
 */

import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Doc, defineSchema, type RichText, richText } from '../../src/index.ts'
import { type Suggesting, type Suggestion, suggest, suggestions } from '../../src/suggestions.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })
type TestDoc = ReturnType<typeof open>

const WRITES = ['type', 'type', 'enter', 'delete', 'bold', 'heading', 'wrap', 'unwrap'] as const
const SETTLES = ['accept', 'reject', 'accept all', 'reject all'] as const
const step = fc.record({
  who: fc.nat({ max: 2 }),
  does: fc.constantFrom(...WRITES, ...SETTLES, ...(['undo', 'redo', 'meet', 'meet', 'meet'] as const)),
  isSuggested: fc.constantFrom(true, true, false),
  at: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
  size: fc.nat({ max: 5 }),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

const unitsOf = ({ root }: TestDoc): string => root.body.parts.text.slice()
const part = (kind: string, all: readonly Suggestion[]): string =>
  all.flatMap(({ parts }) => parts.flatMap((each) => (each.kind === kind ? [each.text] : []))).join('')

/** Writes directly, or the same as a suggestion. */
function write(body: RichText | Suggesting, length: number, { does, at, size }: Step, typed: string): void {
  const from = Math.floor(at * (length + 1))
  const to = Math.min(length, from + size)
  if (does === 'type') body.insert(from, typed)
  if (does === 'enter') body.insert(from, '\n')
  if (does === 'delete') body.delete(from, to - from)
  if (does === 'bold' && from < to) body.mark(from, to, 'strong', size % 2 === 0 ? null : true)
  if (does === 'wrap') body.wrap(from, to, { type: 'bullet_list' }, { type: 'list_item' })
  if (does === 'unwrap') body.unwrap(from, to, 1 + (size % 2))
  if (does === 'heading') body.setBlocks(from, to, { type: 'heading', attrs: { level: 1 } })
}

function settle(body: RichText, { does, at }: Step): void {
  const all = suggestions(body)
  const id = does.endsWith('all') ? undefined : (all.all[Math.floor(at * all.all.length)]?.id ?? 'none')
  if (does.startsWith('accept')) all.accept(id)
  else all.reject(id)
}

/** Does a step, and checks that it changes what it says and nothing else. */
function take(doc: TestDoc, each: Step, typed: string): void {
  const { body } = doc.root
  const [before, units, pending] = [body.toJSON(), unitsOf(doc), suggestions(body).all]
  const accepted = suggestions(body).toJSON()
  const by = { by: `person ${each.who}`, atMs: 1 }
  const isSettling = (SETTLES as readonly string[]).includes(each.does)
  doc.change((root) => {
    if (isSettling) settle(root.body, each)
    else write(each.isSuggested ? suggest(root.body, by) : root.body, root.body.length, each, typed)
  })
  const gone = [...units].filter((unit) => unit !== '\n' && !unitsOf(doc).includes(unit))
  if (isSettling) {
    const mayGo = part(each.does.startsWith('accept') ? 'deletion' : 'insertion', pending)
    for (const unit of gone) expect(mayGo).toContain(unit)
    if (!each.does.endsWith('all')) return
    expect(body.toJSON()).toEqual(each.does === 'accept all' ? accepted : before)
    expect(suggestions(body).all).toEqual([])
  } else if (each.isSuggested) {
    expect(body.toJSON()).toEqual(before)
    const own = part(
      'insertion',
      pending.filter((suggestion) => suggestion.by === by.by),
    )
    for (const unit of gone) expect(own).toContain(unit)
  }
}

test('suggestions change nothing until they are accepted, lose nothing else, and replicas agree', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const docs = ['a', 'b', 'c'].map(open)
      const undos = docs.map((doc) => doc.undoManager())
      for (const [i, each] of steps.entries()) {
        const doc = docs[each.who] as TestDoc
        if (each.does === 'meet') doc.apply((docs[(each.who + 1) % 3] as TestDoc).snapshot())
        else if (each.does === 'undo') undos[each.who]?.undo()
        else if (each.does === 'redo') undos[each.who]?.redo()
        else take(doc, each, String.fromCodePoint(0x4e00 + i))
      }
      for (const doc of [...docs, ...docs]) for (const other of docs) doc.apply(other.snapshot())
      const fresh = open('d')
      fresh.apply((docs[0] as TestDoc).snapshot())
      for (const { root } of docs) {
        expect(root.body.toJSON()).toEqual(fresh.root.body.toJSON())
        expect(suggestions(root.body).all).toEqual(suggestions(fresh.root.body).all)
        expect(suggestions(root.body).toJSON()).toEqual(suggestions(fresh.root.body).toJSON())
      }
    }),
    { seed: historySeed, numRuns: Math.max(300, historyRuns) },
  )
})
