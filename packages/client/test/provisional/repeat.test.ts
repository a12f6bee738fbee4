import { type Actor, Doc, defineSchema, Text, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { seededRandom } from '@joinery/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { localChange } from '../../src/local/pending-changes.ts'
import { repeatEdits } from '../../src/provisional/repeat.ts'

const schema = defineSchema({ body: text() })
const loader = {
  schema,
  drawActor: () => newActor('ben'),
  load: (parts: readonly Uint8Array[], actor: Actor) => Doc.load(parts, { actor, schema, copies: true }),
}

/** Anna and Ben type unique characters in turns. Then his edits are repeated without hers. */
function typeTogether(seed: number) {
  const { below } = seededRandom(seed)
  const anna = new Doc({ schema, actor: newActor('anna'), incarnation: 'one', copies: true })
  anna.change(({ body }) => body.insert(0, '>abcdef'))
  const history = [anna.snapshot()]
  const [ben, target] = [loader.load(history, newActor('ben')), loader.load(history, newActor('ben'))]
  const expected = new Set('>abcdef')
  const edits = []
  for (let i = 0; i < 60; i += 1) {
    const author = below(3) === 0 ? anna : ben
    const shown = [...author.root.body.toString()]
    const at = 1 + below(shown.length)
    const removed = shown.slice(at, at + below(3))
    const added = [0x4e00 + i, 0x1f600 + i].slice(below(3)).map((code) => String.fromCodePoint(code))
    const bytes = author.change(({ body }) => {
      const position = shown.slice(0, at).join('').length
      body.delete(position, removed.join('').length)
      body.insert(position, added.join(''))
    })
    if (bytes === undefined) continue
    history.push(bytes)
    for (const doc of [anna, ben]) doc.apply(bytes)
    if (author === anna) continue
    edits.push(localChange(bytes, i, 'written'))
    for (const each of removed) expected.delete(each)
    for (const each of added) expected.add(each)
  }
  const { parked } = repeatEdits(loader, history, edits, target)
  return { parked, expected, seen: [...ben.root.body.toString()], result: [...target.root.body.toString()] }
}

it('repeats exactly the own typing, in the order in which it was shown', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const { parked, expected, seen, result } = typeTogether(seed)
    expect([parked, result.toSorted()], `seed ${seed}`).toEqual([[], [...expected].sort()])
    expect(result.filter((each) => seen.includes(each))).toEqual(seen.filter((each) => expected.has(each)))
  }
})

it('does not compare the whole text for each key', () => {
  const ids = vi.spyOn(Text.prototype, 'ids')
  onTestFinished(() => ids.mockRestore())
  typeTogether(1)
  expect(ids).not.toHaveBeenCalled()
})
