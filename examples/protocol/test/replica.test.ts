/** The example's replica agrees with Joinery's on random histories with deletions, undo and replaced words. */
import { Doc, defineSchema, encodeBundle, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { testActor } from '../../../packages/core/test/fuzz/actors.ts'
import { Replica } from '../lib/replica.mjs'

const schema = defineSchema({ value: text() })
const WORDS = ['ab', 'cd', 'ef', 'gh', 'é', '€', '1']

test.each(Array.from({ length: 10 }, (_, i) => i + 1))('history %i', (seed) => {
  let state = seed * 7_919
  const below = (n: number): number => {
    state = (state * 48_271) % 2_147_483_647
    return state % n
  }
  const word = (): string => WORDS[below(WORDS.length)] as string
  const docs = ['ann', 'ben'].map((name) => new Doc({ schema, incarnation: 'life', actor: testActor(name) }))
  const histories = docs.map((doc) => doc.undoManager({ groupMs: 0 }))
  const log: Uint8Array[] = []
  for (const doc of docs) doc.subscribe(({ origin, bytes }) => origin !== 'remote' && bytes && log.push(bytes))
  let replica = new Replica(() => 'life')
  const exchange = (): void => {
    const bundle = encodeBundle(log.splice(0))
    for (const each of [...docs, replica]) each.apply(bundle)
    expect(replica.text).toBe(docs[0]?.root.value.toString())
  }
  docs[0]?.change(({ value }) => value.insert(0, Array.from({ length: 40 }, word).join(' ')))
  exchange()
  for (let round = 0; round < 40; round += 1) {
    // Both write at the same place, so that their edits conflict.
    const at = below(replica.text.split(' ').length)
    for (const [i, doc] of docs.entries()) {
      const words = doc.root.value.toString().split(' ')
      const kind = below(6)
      if (kind === 0) histories[i]?.undo()
      else if (kind === 1) histories[i]?.redo()
      else doc.change(({ value }) => value.set(words.toSpliced(at, 1, ...(kind === 2 ? [] : [word()])).join(' ')))
    }
    if (below(2) === 0) exchange()
    const before: string = replica.text
    const index = Math.min(before.length, before.split(' ', at).join(' ').length + below(5))
    const [count, inserted] =
      below(2) === 0 ? [Math.min(1 + below(3), before.length - index), ''] : [0, 'x -'[below(3)]]
    log.push(replica.edit(testActor('cem').id, { index, count, text: inserted }, 1).bytes)
    expect(replica.text).toBe(before.slice(0, index) + inserted + before.slice(index + count))
    exchange()
    if (below(5) === 0) {
      replica = new Replica(() => 'life')
      replica.apply(docs[1]?.snapshot())
      exchange()
    }
  }
})

test('reads the packed rows of a text in which several people have deleted', () => {
  const docs = ['ann', 'ben', 'cem'].map((name) => new Doc({ schema, incarnation: 'life', actor: testActor(name) }))
  const edit = (by: number, run: Parameters<(typeof docs)[number]['change']>[0]): void => {
    const change = docs[by % 3]?.change(run) as Uint8Array
    for (const doc of docs) doc.apply(change)
  }
  const history = docs[1]?.undoManager({ groupMs: 0 })
  edit(0, ({ value }) => value.insert(0, 'abcdefgh'.repeat(10)))
  for (let i = 0; i < 30; i += 1) edit(i, ({ value }) => value.delete(i, 1))
  const replica = new Replica(() => 'life')
  replica.apply(docs[0]?.snapshot())
  docs[1]?.subscribe(({ bytes }) => bytes && replica.apply(encodeBundle([bytes])))
  for (let i = 0; i < 5; i += 1) history?.undo()
  expect([replica.text, replica.text.length]).toEqual([docs[1]?.root.value.toString(), 55])
})
