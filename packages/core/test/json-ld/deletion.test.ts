/** A deleted node stays whole or goes, whatever is edited at the same time. */
import { expect, test } from 'vitest'
import { enableFormat2 } from '../../src/format-2.ts'
import { Doc, defineSchema, type OrMap, orMap } from '../../src/index.ts'
import { rdfStore } from '../../src/json-ld.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION as incarnation } from '../fuzz/documents.ts'
import { EX, edit, field, nodeIn, open, type Replica, set, sync } from './replicas.ts'

const record = { '@type': 'Book', name: 'Trees', about: 'A gide', steps: [1], tag: 'x' }
const { '@type': _, ...untyped } = record

async function shared(members: object = record, make = open) {
  const [a, b] = [make('a'), make('b')]
  await set(a, members)
  sync(a, b)
  return { a, b, other: nodeIn(b) }
}

type Edit = (node: ReturnType<typeof nodeIn>) => unknown
const edits: [string, Edit][] = [
  ['about', (node) => node.text('about').insert(3, 'u')],
  ['name', (node) => node.set('name', 'Shrubs')],
  ['steps', (node) => node.list('steps').push(2)],
  ['tag', (node) => node.add('tag', 'y')],
]
const deletions: [string, (doc: Replica) => unknown][] = [
  ['delete', (doc) => edit(doc, (data) => data.delete('ex:a'))],
  ['set', (doc) => edit(doc, (data) => data.set({ '@graph': [] }))],
  [
    'the store',
    (doc) =>
      new Promise((end) =>
        rdfStore(doc, (root) => root.data)
          .removeMatches()
          .on('end', end),
      ),
  ],
]

test.each(deletions)('a node that %s removes goes, and the edit is a conflict until an undo', async (_, remove) => {
  for (const members of [record, untyped]) {
    for (const [property, change] of edits) {
      const { a, b, other } = await shared(members)
      const undo = a.undoManager({ groupMs: 0 })
      await remove(a)
      b.change(() => change(other))
      const edited = b.toJSON()
      sync(a, b)
      expect(a.root.data.toJSON()).toEqual({ '@graph': [] })
      expect(b.root.data.conflicts()).toMatchObject([{ id: other.id, property }])
      undo.undo()
      sync(a, b)
      expect([a.toJSON(), a.root.data.conflicts()]).toEqual([edited, []])
    }
  }
})

test.each(edits)('in format 2, a node stays whole if its %s is edited', async (_, change) => {
  enableFormat2()
  const schema = defineSchema({ data: field }, { format: 2 })
  const { a, b, other } = await shared(record, (name) => new Doc({ schema, actor: testActor(name), incarnation }))
  edit(a, (data) => data.delete(other.id))
  b.change(() => change(other))
  const edited = b.toJSON()
  sync(a, b)
  expect(a.toJSON()).toEqual(edited)
})

test('creating or deleting the node again discards the edits that lost', async () => {
  for (const name of ['New', undefined]) {
    const { a, b, other } = await shared()
    edit(a, (data) => data.delete(other.id))
    b.change(() => other.add('tag', 'y'))
    sync(a, b)
    edit(b, (data) => (name ? data.create({ '@id': other.id, name }) : data.delete(other.id)))
    expect([other.toJSON(), b.root.data.conflicts()]).toEqual([{ '@id': other.id, name }, []])
  }
})

test.each([record, { tag: 'old' }])('a node that is imported at the same time stays whole (%#)', async (members) => {
  const [{ a }, late] = [await shared(members), open('late')]
  edit(a, (data) => data.delete('ex:a'))
  await set(late, { ...record, name: 'Shrubs' })
  const imported = late.toJSON()
  sync(a, late)
  expect(a.toJSON()).toEqual(imported)
})

test('a writer that knows no tombstones can create the node again', async () => {
  const { a } = await shared()
  edit(a, (data) => data.delete('ex:a'))
  a.change(() => {
    // Such a writer removes the other keys of each property that it writes.
    const node = (a.find(['data', 'rdf1']) as OrMap).open(`\t${EX}a`, orMap())
    const type = 'http://www.w3.org/1999/02/22-rdf-syntax-ns#type'
    for (const key of node.keys()) if (key.startsWith(`${type}\t`)) node.remove(key)
    node.setLww(`${type}\tother`, `<${EX}Map`)
  })
  expect(nodeIn(a).getAll('@type')).toEqual(['Map'])
})

test('removing the last value of a node keeps a concurrent one', async () => {
  const { a, b, other } = await shared({ tag: 'x' })
  a.change(() => nodeIn(a).delete('tag', 'x'))
  b.change(() => other.add('tag', 'y'))
  sync(a, b)
  expect(other.getAll('tag')).toEqual(['y'])
})
