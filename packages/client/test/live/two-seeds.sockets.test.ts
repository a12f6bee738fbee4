/** A device begins a document offline that the server has with the seed of another release. */
import {
  defineMigration,
  defineSchema,
  defineSeed,
  json,
  list,
  lww,
  orMap,
  pnCounter,
  type Seed,
  struct,
  text,
  tree,
  twoPhaseSet,
} from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { startServer, type TestServer } from '../../../server/test/live/harness.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { client } from './support.ts'

const shape = struct({ x: lww<number>(), y: lww<number>(), likes: pnCounter(), label: text(), props: json() })
const schema = defineSchema({ map: orMap(shape), list: list(shape), tree: tree(shape), page: json() })

const seedOf = (x: number, of = schema): Seed<typeof schema.fields> =>
  defineSeed(of, (root) => {
    const values = { x, likes: 3, label: 'Hello', props: { pos: [10, 20] } }
    root.list.create(values)
    for (const id of ['title', 'hint']) {
      root.map.set(id, values)
      root.tree.create(values, { id })
    }
    root.page.set(['zoom'], x)
  })

const tenfold = defineSchema(schema.fields)
defineMigration({ name: 'px', from: schema, to: tenfold }, (root, old) => {
  for (const [key, { x }] of old.map) root.map.get(key)?.x.set((x.value ?? 0) * 10)
  for (const { id, x } of old.list) root.list.byId(id)?.x.set((x.value ?? 0) * 10)
  for (const { id, x } of old.tree) root.tree.byId(id)?.x.set((x.value ?? 0) * 10)
})

let at: TestServer
let line: CuttableLine

beforeEach(async () => {
  at = await startServer()
  line = await startProxy(at.server.port)
  line.cut()
})
afterEach(async () => {
  line.restore()
  await line.close()
})

async function begin(x: number) {
  const doc = client(`http://127.0.0.1:${at.server.port}`, 'ben').open('canvas', schema, { seed: seedOf(x) })
  await doc.loaded
  doc.change((root) => {
    root.map.delete('hint')
    root.tree.delete('hint')
  })
  await doc.saved()
  return doc
}

describe('edits that were made on another seed', () => {
  it.each([1, 2, 3])('edits of seeded values add nothing else of their seed (%d)', async (x) => {
    const ben = await begin(x)
    const devices = ['ann', 'cem'].map((node) => client(line.url, node).open('canvas', schema, { seed: seedOf(9) }))
    for (const doc of devices) {
      await doc.ready
      doc.change((root) => root.map.get('title')?.x.set(5))
      doc.change((root) => root.map.get('title')?.likes.increment())
      doc.change((root) => root.tree.get('title')?.x.set(6))
      doc.change((root) => root.map.get('title')?.props.set(['colour'], 'red'))
    }
    line.restore()
    await Promise.all(devices.map((doc) => doc.saved()))
    const values = { x, likes: 3, label: 'Hello', props: { pos: [10, 20] } }
    for (const doc of [ben, ...devices]) {
      await expect
        .poll(() => doc.toJSON())
        .toEqual({
          map: { title: { ...values, x: 5, likes: 5, props: { pos: [10, 20], colour: 'red' } } },
          list: [values],
          tree: [{ ...values, x: 6, id: 'title', children: [] }],
          page: { zoom: x },
        })
    }
  })

  it.each([1, 2, 3, 4])('a converted seed is not migrated again (%d)', async (x) => {
    await begin(x)
    const ann = client(line.url, 'ann').open('canvas', tenfold, { seed: seedOf(x * 10, tenfold) })
    await ann.ready
    ann.change((root) => root.map.get('title')?.y.set(2))
    line.restore()
    await ann.loaded
    const shapes = [{ x: x * 10 }]
    await expect
      .poll(() => ann.toJSON())
      .toMatchObject({ map: { title: { x: x * 10, y: 2 } }, list: shapes, tree: shapes })
  })

  it.each(['map', 'tree'] as const)('an edited record that the %s lacks arrives whole', async (field) => {
    const ben = await begin(1)
    const ann = client(line.url, 'ann').open('canvas', schema, { seed: seedOf(9) })
    await ann.ready
    ann.change((root) => root[field].get('hint')?.y.set(2))
    line.restore()
    await expect.poll(() => ben.root[field].get('hint')?.y.value).toBe(2)
    expect(ben.root[field].get('hint')?.label.toString()).toContain('Hello')
  })
})

it('edits that change nothing in the stored document count as saved', async () => {
  const ben = await begin(1)
  const ann = client(line.url, 'ann').open('canvas', schema, { seed: seedOf(9) })
  await ann.ready
  ann.change((root) => root.map.delete('hint'))
  line.restore()
  await ann.saved()
  expect(ann.toJSON()).toEqual(ben.toJSON())
})

it('an edit that is invalid in the stored document is refused, and the others arrive', async () => {
  const guests = defineSchema({ names: twoPhaseSet<string>(), notes: text() })
  const open = (url: string, node: string) =>
    client(url, node).open('party', guests, { seed: defineSeed(guests, ({ notes }) => notes.set(`${node} invites`)) })
  const [ben, ann] = [open(at.server.url, 'ben'), open(line.url, 'ann')]
  await Promise.all([ben.loaded, ann.ready])
  for (const doc of [ben, ann]) doc.change(({ names }) => names.add('Cem'))
  ben.change(({ names }) => names.remove('Cem'))
  ann.change(({ notes }) => notes.append('!'))
  await ben.saved()
  line.restore()
  await expect(ann.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect(ann.refused.list).toMatchObject([{ message: 'depends on another seed', patches: [{ path: ['names'] }] }])
  await expect.poll(() => ben.toJSON().notes).toBe('ben invites!')
})

it('a record of a list is there once, also after a restart, and later edits follow', async () => {
  const ben = await begin(1)
  const medium = memoryMedium()
  const start = () => client(line.url, 'ann', { storage: memoryStore({ medium }) })
  const before = start()
  const early = before.open('canvas', schema, { seed: seedOf(9) })
  await early.ready
  early.change((root) => root.list.get(0)?.label.append(' there'))
  await before.close()
  const ann = start().open('canvas', schema, { seed: seedOf(9) })
  line.restore()
  await ann.loaded
  ann.change((root) => root.list.get(0)?.label.append('!'))
  await ann.saved()
  await expect.poll(() => ben.toJSON().list).toMatchObject([{ x: 1, label: 'Hello there!' }])
})
