/** A node of linked data that was deleted in format 1 has a tombstone. */
import { expect, test } from 'vitest'
import { Doc } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { edit, nodeIn, open, schema, set, sync } from '../json-ld/replicas.ts'
import { recorded } from './format-1.ts'

/** `a` has deleted the node, and `b` has not heard of that. */
function stored(kind: keyof typeof recorded.nodes = 'typed') {
  const { filled, deletion, steps } = recorded.nodes[kind]
  const load = (name: string, ...parts: Uint8Array[]) =>
    Doc.load(parts, { schema, actor: testActor(name, 1, 1_700_000_001_000) })
  const [a, b] = [load('a', filled, deletion), load('b', filled)]
  return { a, b, undo: a.undoManager({ steps }), other: nodeIn(b) }
}

const edits: [string, (node: ReturnType<typeof nodeIn>) => unknown][] = [
  ['about', (node) => node.text('about').insert(3, 'u')],
  ['name', (node) => node.set('name', 'Shrubs')],
  ['steps', (node) => node.list('steps').push(2)],
  ['tag', (node) => node.add('tag', 'y')],
]

test.each(edits)('a deleted node goes, and an edit of its %s is a conflict until an undo', (property, change) => {
  for (const kind of ['typed', 'untyped'] as const) {
    const { a, b, undo, other } = stored(kind)
    b.change(() => change(other))
    const edited = b.toJSON()
    sync(a, b)
    expect(a.root.data.toJSON()).toEqual({ '@graph': [] })
    expect(b.root.data.conflicts()).toMatchObject([{ id: other.id, property }])
    undo.undo()
    sync(a, b)
    expect([a.toJSON(), a.root.data.conflicts()]).toEqual([edited, []])
  }
})

test.each(['New', undefined])('creating or deleting a deleted node again discards the edits that lost (%s)', (name) => {
  const { a, b, other } = stored()
  b.change(() => other.add('tag', 'y'))
  sync(a, b)
  edit(b, (data) => (name ? data.create({ '@id': other.id, name }) : data.delete(other.id)))
  expect([other.toJSON(), b.root.data.conflicts()]).toEqual([{ '@id': other.id, name }, []])
})

test.each(['typed', 'tagged'] as const)('a deleted %s node that is imported concurrently stays whole', async (kind) => {
  const [{ a }, late] = [stored(kind), open('late')]
  await set(late, { '@type': 'Book', name: 'Shrubs', about: 'A gide', steps: [1], tag: 'x' })
  const imported = late.toJSON()
  sync(a, late)
  expect(a.toJSON()).toEqual(imported)
})
