/** A catalog that opens stored indexes answers like one that reads its documents, whatever became of the indexes. */
import { crc32 } from 'node:zlib'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formerlyPacked } from '../../query/test/formerly-packed.ts'
import { memoryNetwork } from '../../transport/test/support/memory-network.ts'
import { type Catalog, catalogLoaded, type EntryKey } from '../src/index.ts'
import { conflictsLoaded } from '../src/internals.ts'
import { catalog, closing, codeOf, everyDelta, scheduler, until, wired } from './catalogs.ts'

const INDEX = 'own/catalog/index/'

/** What happens to an index that is written: a crash loses it, a bad disk changes it. */
type Fate = 'kept' | 'lost' | 'damaged'

/** A store with this fate for indexes. */
function storeWith(inner: Store, fateOf: () => Fate): Store {
  const setValue: Store['setValue'] = async (name, value) => {
    const fate = name.startsWith(INDEX) ? fateOf() : 'kept'
    if (fate === 'lost') return
    const at = Math.floor((value?.length ?? 0) * 0.7)
    const damaged = value === undefined ? value : `${value.slice(0, at)}0${value.slice(at + 1)}`
    await inner.setValue(name, fate === 'damaged' ? damaged : value)
  }
  return replaced(inner, { setValue })
}

/** A store without its indexes. */
function withoutIndexes(inner: Store): Store {
  const value: Store['value'] = async (name) => (name.startsWith(INDEX) ? undefined : await inner.value(name))
  return replaced(inner, { value, setValue: async () => {} })
}

function replaced(inner: Store, members: Partial<Store>): Store {
  return new Proxy(inner, {
    get(target, name) {
      const member: unknown = Reflect.get(name in members ? members : target, name)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}

const requests = [
  {},
  { q: 'red' },
  { q: 'status:red', sort: '-size' },
  { q: 'size>1', sort: 'size' },
  { q: 'NOT status:red', natural: true },
  { q: 'note:blue OR id:e1*', sort: '-note' },
  { kind: 'images' as const, sort: 'note' },
]

function answersOf(of: Catalog): unknown {
  return requests.map((request) => of.query({ ...request, limit: 1_000 }).items)
}

const entry = fc.record({
  kind: fc.constantFrom('snapshots' as const, 'images' as const),
  id: fc.constantFrom(...Array.from({ length: 12 }, (_, i) => `e${i}`)),
})
const metadata = fc.dictionary(
  fc.constantFrom('status', 'size', 'note'),
  fc.constantFrom('red', 'Red', 'blue', 1, 2, null, ['red', 3]),
)
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ type: fc.constant('add' as const), entry, metadata }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('remove' as const), entry }) },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant('restart' as const),
      fate: fc.constantFrom<Fate>('kept', 'kept', 'lost', 'damaged'),
    }),
  },
)

test('the answers are those of the documents after any changes, restarts and crashes', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
      const inner = closing(memoryStore())
      let fate: Fate = 'kept'
      const store = storeWith(inner, () => fate)
      let running = await catalog('a', { store })
      for (const each of steps) {
        if (each.type === 'add') await running.add(each.entry, each.metadata)
        else if (each.type === 'remove') await codeOf(() => running.remove(each.entry))
        else {
          fate = each.fate
          await running.stop()
          running = await catalog('a', { store, early: true })
        }
      }
      const answers = answersOf(running)
      const versions = running.versions()
      await running.stop()
      const anew = await catalog('a', { store: withoutIndexes(inner) })
      expect(answers).toEqual(answersOf(anew))
      expect(versions).toEqual(anew.versions())
      await anew.stop()
    }),
    { numRuns: 25 },
  )
})

test('a catalog starts and answers whichever name in an index is damaged', async () => {
  const inner = closing(memoryStore())
  await filled(inner, 3)
  for (const member of ['about', 'sum', 'packed', 'snapshots', 'images', 'numbers', 'texts']) {
    const value: Store['value'] = async (name) => {
      const stored = await inner.value(name)
      return name.startsWith(INDEX) ? stored?.replace(`"${member}":`, `"0${member.slice(1)}":`) : stored
    }
    const again = await catalog('a', { store: replaced(inner, { value }), early: true })
    expect(again.query({ sort: 'size' }).items.map(({ id }) => id)).toEqual(['i0', 'i1', 'i2'])
    await again.stop()
  }
})

test('an index of 0.4.0, which lacks words, is replaced', async () => {
  const store = closing(memoryStore())
  const first = await catalog('a', { store })
  await first.add({ kind: 'images', id: 'i' }, { v: 'u\u0308' })
  await first.stop()
  const [{ name, value }] = (await store.values(INDEX)) as [{ name: string; value: string }]
  const current = JSON.parse(value)
  const about = JSON.stringify({ ...JSON.parse(current.about), format: '1/64/256/64' })
  const packed = { ...current.packed, images: { ...formerlyPacked, numbers: formerlyPacked.numbers.toBase64() } }
  await store.setValue(name, JSON.stringify({ about, sum: crc32(about), packed }))
  const again = await catalog('a', { store, early: true })
  expect(again.query({ q: 'ü' }).items).toMatchObject([{ id: 'i' }])
  await again.stop()
  expect(JSON.parse((await store.value(name)) as string).packed).toEqual(current.packed)
})

/** A store that notes which documents are read. */
function watched(inner: Store): { readonly store: Store; readonly read: Set<string> } {
  const read = new Set<string>()
  const log: Store['log'] = async (key, options) => {
    // A node reads the last entry of each log at its start.
    if (options.limit > 1) read.add(key.id)
    return await inner.log(key, options)
  }
  return { store: replaced(inner, { log }), read }
}

async function filled(store: Store, count: number): Promise<void> {
  const first = await catalog('a', { store })
  for (let i = 0; i < count; i += 1) await first.add({ kind: 'images', id: `i${i}` }, { size: i, status: `s${i % 3}` })
  await first.stop()
}

test('an early start answers queries without documents, and reads them when they are needed', async () => {
  const inner = closing(memoryStore())
  await filled(inner, 30)
  const { store, read } = watched(inner)
  // Nothing is read in the background while no time passes.
  const timeless = { nowMs: () => 0, after: () => () => {}, soon: () => {} }
  const again = await catalog('a', { store, early: true, scheduler: timeless })
  expect(again.query({ q: 'status:s1', sort: '-size', limit: 2 }).items.map(({ id }) => id)).toEqual(['i28', 'i25'])
  expect(again.status().entries).toEqual({ snapshots: 0, images: 30 })
  expect(read.size).toBeLessThan(2)
  const key: EntryKey = { kind: 'images', id: 'i7' }
  expect(again.get(key)?.metadata).toEqual({ size: 7, status: 's1' })
  const wasRead = read.size
  await catalogLoaded(again, [key])
  expect(again.explain(key).fields.size).toMatchObject({ value: 7 })
  expect(read.size).toBeLessThanOrEqual(wasRead + 1)
  expect(again.conflicts().items, 'known without documents').toEqual([])
  expect(await codeOf(() => again.deltas('x'))).toBe('OVERLOADED')
  await catalogLoaded(again)
  expect(everyDelta(again, 'x').length).toBeGreaterThanOrEqual(30)
})

test('a change that arrives while the indexes are read is not lost', async () => {
  const network = memoryNetwork({ scheduler })
  const on = (node: string) => ({ transports: [network.transport({ node, region: 'r' })] })
  const inner = closing(memoryStore())
  const [a, b] = [await catalog('a', on('a')), await catalog('b', { ...on('b'), store: inner })]
  b.node.join(a.node.status().address)
  const key: EntryKey = { kind: 'images', id: 'i' }
  await a.add(key, { x: 'old' })
  await until(() => b.get(key) !== undefined)
  await b.stop()
  await a.update(key, { x: 'new' })
  let arrived = false
  const commit: Store['commit'] = async (step) => {
    const entries = await inner.commit(step)
    arrived = true
    return entries
  }
  const value: Store['value'] = async (name) => {
    const found = await inner.value(name)
    // The other node connects again by itself, and sends what is missing.
    if (name.startsWith(INDEX)) await until(() => arrived)
    return found
  }
  const again = await catalog('b', { ...on('b'), store: replaced(inner, { commit, value }), early: true })
  expect(again.get(key)?.metadata).toEqual({ x: 'new' })
  expect(again.query({ q: 'x:old' }).items).toEqual([])
})

test('conflicts of documents that were not read yet are found', async () => {
  const store = closing(memoryStore())
  const [a, b] = [await catalog('a', { store }), await catalog('b')]
  const key: EntryKey = { kind: 'images', id: 'i' }
  await a.add(key, { x: 'of a' })
  await b.add(key, { x: 'of b' })
  await a.add({ kind: 'images', id: 'other' }, { x: 1 })
  await a.apply(wired(everyDelta(b, 'x')))
  const { items } = a.conflicts()
  expect(items).toHaveLength(1)
  await a.stop()
  const again = await catalog('a', { store, early: true })
  expect(await codeOf(() => again.conflicts())).toBe('OVERLOADED')
  await conflictsLoaded(again)
  expect(again.conflicts().items).toEqual(items)
  expect(await codeOf(() => again.explain({ kind: 'images', id: 'other' }))).toBe('OVERLOADED')
})

test('what arrives for a document that was not read yet is shown at once', async () => {
  const inner = closing(memoryStore())
  await filled(inner, 10)
  const other = await catalog('b')
  await other.add({ kind: 'images', id: 'i3' }, { status: 'new' })
  const again = await catalog('a', { store: inner, early: true })
  const news: string[] = []
  again.subscribe(({ entries }) => news.push(...entries.map(({ id }) => id)))
  await again.apply(wired(everyDelta(other, 'x')))
  await until(() => again.query({ q: 'status:new' }).items.length === 1)
  expect(new Set(news)).toEqual(new Set(['i3']))
})
