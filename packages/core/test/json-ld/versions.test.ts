/** Replicas that import different versions of a file, and undo imports. */
import { expect, test } from 'vitest'
import { file, host, nodeIn, open, send, set, sync } from './replicas.ts'

const version = (words: string) => ({ about: words, steps: words.split(' ') })

test.each([['Oak'], ['Ash', 'Oak']])('concurrent undos restore a single value after %s', async (...names) => {
  const docs = [open('a'), open('b')] as const
  for (const name of names) await set(docs[0], { name })
  sync(...docs)
  const undos = docs.map((doc) => doc.undoManager({ groupMs: 0 }))
  for (const [i, doc] of docs.entries()) await set(doc, { name: `Elm ${i}` })
  sync(...docs)
  for (const undo of undos) undo.undo()
  expect(docs.flatMap((doc) => doc.root.data.conflicts())).toEqual([])
  sync(...docs, host())
  expect([nodeIn(docs[0]).get('name'), docs[0].root.data.conflicts()]).toEqual(['Oak', []])
})

test('replacements behind a late import have one winner, in whatever order they arrive', async () => {
  const [a, b, late] = [open('a'), open('b'), open('late')]
  await set(a, { name: 'Oak' })
  sync(a, b)
  const value = await file({ name: 'Oak' })
  late.change(({ data }) => data.set(value), { timeMicros: 1_700_000_009_000_000 })
  a.change(() => nodeIn(a).set('name', 'Elm'), { timeMicros: 1_700_000_001_000_000 })
  b.change(() => nodeIn(b).set('name', 'Ash'), { timeMicros: 1_700_000_001_000_000 })
  for (const doc of [a, b]) send(late, doc)
  sync(a, b, late)
  expect(nodeIn(a).conflicts('name')).toHaveLength(1)
})

test.each([
  [['cut mix bake'], 'cut bake', 'cut mix bake', true],
  [['cut mix bake'], 'cut fold bake', 'cut mix bake', false],
  [['cut mix bake'], 'cut fold bake', 'cut mix bake serve', true],
  [['cut mix bake'], 'bake cut mix', 'cut mix bake', true],
  [['cut', 'cut mix bake'], 'cut fold bake', 'cut mix bake', true],
])('after %j, undoing "%s" keeps the import "%s"', async (earlier, undone, last, hasArrived) => {
  const [a, b] = [open('a'), open('b')]
  for (const words of earlier) await set(a, version(words))
  const undo = a.undoManager({ groupMs: 0 })
  await set(a, version(undone))
  sync(a, b)
  await set(b, version(last))
  if (hasArrived) sync(a, b)
  undo.undo()
  sync(a, b)
  expect(nodeIn(a).toJSON()).toMatchObject(version(last))
})

test('equal lists from different imports are two values, until the file is imported again', async () => {
  const [a, b] = [open('a'), open('b')]
  await set(a, { steps: [1] })
  for (const doc of [a, b]) await set(doc, { steps: [1, 2] })
  sync(a, b, host())
  expect(nodeIn(a).getAll('steps')).toEqual([1, 2, 1, 2])
  await set(a, { steps: [1, 2] })
  expect(nodeIn(a).getAll('steps')).toEqual([1, 2])
})
