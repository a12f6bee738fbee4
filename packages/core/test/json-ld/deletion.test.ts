/** A deleted node stays whole or goes, whatever is edited at the same time. */
import { expect, test } from 'vitest'
import { rdfStore } from '../../src/json-ld.ts'
import { edit, nodeIn, open, type Replica, send, set, sync } from './replicas.ts'

const record = { '@type': 'Book', name: 'Trees', about: 'A gide', steps: [1], tag: 'x' }
const { '@type': _, ...untyped } = record

async function shared(members: object = record) {
  const [a, b] = [open('a'), open('b')]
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

test.each(deletions)('a node that %s removes stays whole if it is edited at the same time', async (_, remove) => {
  for (const members of [record, untyped]) {
    for (const [, change] of edits) {
      const { a, b, other } = await shared(members)
      await remove(a)
      expect(a.root.data.toJSON()).toEqual({ '@graph': [] })
      b.change(() => change(other))
      const edited = b.toJSON()
      sync(a, b)
      expect([a.toJSON(), a.root.data.conflicts()]).toEqual([edited, []])
    }
  }
})

test.each([record, { tag: 'old' }])('an import wins over a concurrent deletion (%#)', async (members) => {
  const [{ a, b }, late] = [await shared(members), open('late')]
  await set(late, { ...record, name: 'Shrubs' })
  send(late, b)
  edit(a, (data) => data.delete('ex:a'))
  sync(a, late)
  expect(a.toJSON()).toEqual(b.toJSON())
})

test('removing the last value of a node keeps a concurrent one', async () => {
  const { a, b, other } = await shared({ tag: 'x' })
  a.change(() => nodeIn(a).delete('tag', 'x'))
  b.change(() => other.add('tag', 'y'))
  sync(a, b)
  expect(other.getAll('tag')).toEqual(['y'])
})
