/** Nodes that are connected only by deltas: in any order, with duplicates, incomplete at first. */

import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { generateIdentity } from '@joinery/transport/nodes'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type Catalog, type Delta, type DeltaPage, kinds } from '../src/index.ts'
import { documentOf, type Shard, shardOf } from '../src/model/shards.ts'
import { addEntry } from '../src/model/writes.ts'
import { bytesOf, catalog, closing, codeOf, contentOf, everyDelta, wired } from './catalogs.ts'

const RUNS = process.env.JOINERY_SOAK ? 300 : 25

type Step =
  | {
      readonly does: 'add' | 'update'
      readonly node: number
      readonly kind: number
      readonly id: number
      readonly value: number
    }
  | { readonly does: 'remove'; readonly node: number; readonly kind: number; readonly id: number }
  /** Transfers some deltas from one node to another, in any order. */
  | { readonly does: 'give'; readonly node: number; readonly to: number; readonly picks: readonly number[] }

const node = fc.nat({ max: 2 })
const place = { node, kind: fc.nat({ max: 1 }), id: fc.nat({ max: 4 }) }
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      does: fc.constantFrom('add' as const, 'update' as const),
      ...place,
      value: fc.nat({ max: 9 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ does: fc.constant('remove' as const), ...place }) },
  {
    weight: 2,
    arbitrary: fc.record({
      does: fc.constant('give' as const),
      node,
      to: node,
      picks: fc.array(fc.nat({ max: 60 }), { maxLength: 30 }),
    }),
  },
)

async function play(catalogs: readonly Catalog[], steps: readonly Step[]): Promise<void> {
  for (const each of steps) {
    const at = catalogs[each.node] as Catalog
    if (each.does === 'give') {
      const deltas = everyDelta(at, 'play')
      const picked = each.picks.flatMap((pick) => deltas[pick] ?? [])
      await (catalogs[each.to] as Catalog).apply(wired(picked))
      continue
    }
    const entry = { kind: kinds[each.kind] as 'snapshots', id: `e${each.id}` }
    const isThere = at.get(entry) !== undefined
    if (each.does === 'add') await at.add(entry, { [`f${each.value % 3}`]: each.value })
    else if (each.does === 'update' && isThere) await at.update(entry, { [`f${each.value % 3}`]: each.value })
    else if (each.does === 'remove' && isThere) await at.remove(entry)
  }
}

async function three(): Promise<Catalog[]> {
  return [await catalog('a'), await catalog('b'), await catalog('c')]
}

describe('in any order, with duplicates', () => {
  test('nodes with the same deltas are identical', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 5, maxLength: 40 }),
        fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }),
        async (steps, seeds) => {
          const catalogs = await three()
          await play(catalogs, steps)
          const all = catalogs.flatMap((each) => everyDelta(each, 'collect'))
          const twice = [...all, ...all]
          for (const each of catalogs) {
            const shuffled = twice
              .map((delta) => ({ delta, at: seeds.next().value as number }))
              .sort((x, y) => x.at - y.at)
              .map(({ delta }) => delta)
            const half = Math.floor(shuffled.length / 2)
            // First a part of the deltas, then the others, including earlier ones.
            await each.apply(wired(shuffled.slice(0, half)))
            await each.apply(wired(shuffled.slice(half)))
          }
          const [a, b, c] = catalogs as [Catalog, Catalog, Catalog]
          expect(await bytesOf(b)).toEqual(await bytesOf(a))
          expect(await bytesOf(c)).toEqual(await bytesOf(a))
          expect(contentOf(b)).toEqual(contentOf(a))
          // The table matches the documents.
          const fresh = await catalog('fresh')
          await fresh.apply(wired(everyDelta(a, 'fresh')))
          expect(contentOf(fresh)).toEqual(contentOf(a))
        },
      ),
      { numRuns: RUNS },
    )
  })

  test('one of the two deltas of an addition contains the whole change', async () => {
    const [a, b] = [await catalog('a'), await catalog('b')]
    await a.add({ kind: 'images', id: 'i' }, { size: 4 })
    const deltas = wired(everyDelta(a, 'x')) as Delta[]
    expect(deltas.map(({ key, type }) => [key, type])).toEqual([
      ['images:i', 'orset'],
      ['image_metadata:i', 'lww'],
    ])
    expect(await b.apply(deltas.slice(1))).toEqual({ applied: 1, stale: 0, waiting: [] })
    expect(await b.apply(deltas)).toEqual({ applied: 0, stale: 2, waiting: [] })
    expect(contentOf(b)).toEqual(contentOf(a))
    expect(b.status().deltas).toEqual({ applied: 1, stale: 2, waiting: 0, refused: 0 })
  })

  test('a delta that arrives before its dependencies is reported as waiting', async () => {
    const [a, b] = [await catalog('a'), await catalog('b')]
    const entry = { kind: 'images', id: 'i' } as const
    await a.add(entry)
    await a.update(entry, { size: 4 })
    const [first, second] = wired(everyDelta(a, 'x')) as [Delta, Delta]
    expect(await b.apply([second])).toEqual({ applied: 0, stale: 0, waiting: [second.change] })
    expect(b.get(entry)).toBeUndefined()
    expect(await b.apply([first])).toEqual({ applied: 1, stale: 0, waiting: [] })
    expect(b.get(entry)?.metadata).toEqual({ size: 4 })
  })
})

describe('a delta contains', () => {
  test('tags, times and vector clock of an addition, an update and a removal', async () => {
    const a = await catalog('a', { wallMs: () => 1_800_000_000_000 })
    const entry = { kind: 'snapshots', id: 's' } as const
    await a.add(entry, { size: 1 })
    await a.update(entry, { size: 2 })
    await a.remove(entry)
    const actor = a.node.status().actor
    const [added, metadata, updated, removed, dropped] = everyDelta(a, 'x') as [Delta, Delta, Delta, Delta, Delta]
    expect(added).toMatchObject({
      key: 'snapshots:s',
      type: 'orset',
      tags: { added: [`${actor}:1`], removed: [] },
      timestamp: 1_800_000_000_000_000,
      node: 'a',
      clock: { [actor]: 1 },
    })
    expect(metadata).toMatchObject({
      change: added.change,
      fields: { size: { value: 1, node: 'a', tag: `${actor}:1` } },
    })
    expect(updated).toMatchObject({
      fields: { size: { value: 2 } },
      removed: { size: [`${actor}:1`] },
      clock: { [actor]: 2 },
    })
    expect(removed).toMatchObject({ type: 'orset', tags: { added: [], removed: [`${actor}:1`] } })
    expect(dropped).toMatchObject({ type: 'lww', fields: {}, removed: { size: [`${actor}:2`] } })
  })
})

describe('a consumer', () => {
  async function filled(count: number): Promise<Catalog> {
    const a = await catalog('a')
    for (let i = 0; i < count; i += 1) await a.add({ kind: 'images', id: `i${i}` })
    return a
  }
  const names = (deltas: readonly Delta[]): string[] => deltas.map(({ key }) => key).sort()

  test('receives everything in pages, and again until it is acknowledged', async () => {
    const a = await filled(30)
    const first = a.deltas('x', { limit: 10 })
    expect([first.deltas.length, first.cursor === undefined]).toEqual([10, false])
    expect(everyDelta(a, 'x', 7)).toHaveLength(30)
    expect(new Set(names(everyDelta(a, 'x', 7))).size).toBe(30)
    expect(await a.clear('x', { version: first.version })).toBe(10)
    const left = names(everyDelta(a, 'x'))
    expect(left).toHaveLength(20)
    expect(names(first.deltas).some((name) => left.includes(name))).toBe(false)
  })

  test('receives no more than requested, and no more than another node accepts', async () => {
    const limits = { deltasPageMax: 3, deltasPostMax: 3 }
    const store = closing(memoryStore())
    const before = await catalog('a', { store })
    for (const id of ['one', 'two']) await before.add({ kind: 'images', id }, { size: 1 })
    const ids = Array.from({ length: 1_000 }, (_, i) => `i${i}`).filter(
      (id) => shardOf({ kind: 'images', id }) === '00',
    )
    expect(ids.length).toBeGreaterThan(1)
    // A catalog writes one entry per change; other programs may write several.
    await before.node.edit(documentOf('00' as Shard), (doc) => {
      for (const id of ids) addEntry(doc, { kind: 'images', id }, { size: 1 })
    })
    await before.stop()
    const [a, b] = [await catalog('a', { store, catalog: limits }), await catalog('b', { catalog: limits })]
    for (let page = a.deltas('x'); page.deltas.length > 0; page = a.deltas('x')) {
      expect(page.deltas.length).toBeLessThanOrEqual(3)
      expect(await b.apply(wired(page.deltas))).toMatchObject({ stale: 0, waiting: [] })
      await a.clear('x', { version: page.version })
    }
    expect(contentOf(b)).toEqual(contentOf(a))
  })

  test('receives the original signed changes, however many there are', async () => {
    const identities = ['a', 'b'].map((node) => [node, generateIdentity()] as const)
    const signers = new Map(identities.map(([node, { publicKey }]) => [publicKey, node]))
    const [a, b] = await Promise.all(
      identities.map(([node, identity]) => catalog(node, { signing: { identity, signers: () => signers } })),
    )
    if (a === undefined || b === undefined) throw new Error('not started')
    const image = { kind: 'images', id: 'often' } as const
    await a.add(image)
    // More changes than a document keeps in its log.
    const note = 'x'.repeat(30_000)
    for (let i = 0; i < 50; i += 1) await a.update(image, { note: note + i })
    expect(await b.apply(wired(everyDelta(a, 'b')))).toMatchObject({ waiting: [] })
    expect(contentOf(b)).toEqual(contentOf(a))
  })

  test('has its own cursor, and can only acknowledge changes that it has received', async () => {
    const a = await filled(5)
    everyDelta(a, 'x')
    everyDelta(a, 'x')
    await a.add({ kind: 'images', id: 'later' })
    expect(await a.clear('x', 'returned')).toBe(5)
    expect(names(everyDelta(a, 'x'))).toEqual(['images:later'])
    expect(names(everyDelta(a, 'y'))).toHaveLength(6)
  })

  test.each([
    ['by its version', ({ version }: DeltaPage) => ({ version })],
    ['without a body', () => 'returned' as const],
  ])('never acknowledges %s what was returned before it began anew', async (_, clearing) => {
    const a = await filled(6)
    // The response was lost.
    a.deltas('x', { limit: 4 })
    const delivered = a.deltas('x', { limit: 1 })
    expect(await a.clear('x', clearing(delivered))).toBe(1)
    expect(everyDelta(a, 'x')).toHaveLength(5)
  })

  test('can acknowledge single changes, in any order', async () => {
    const a = await catalog('a')
    const entry = { kind: 'images', id: 'i' } as const
    for (const size of [1, 2, 3]) await a.add(entry, { size })
    const changes = [...new Set(everyDelta(a, 'x').map(({ change }) => change))]
    expect(await a.clear('x', { changes: [changes[2] as string, 'ff.nobody.1'] })).toBe(1)
    expect([...new Set(everyDelta(a, 'x').map(({ change }) => change))]).toEqual(changes.slice(0, 2))
    await a.clear('x', { changes: changes.slice(0, 2) })
    expect(everyDelta(a, 'x')).toEqual([])
  })

  test('keeps its acknowledgements after a restart, but not the returned pages', async () => {
    const store = closing(memoryStore())
    const a = await catalog('a', { store })
    await a.add({ kind: 'images', id: 'one' })
    everyDelta(a, 'x')
    await a.clear('x', 'returned')
    await a.add({ kind: 'images', id: 'two' })
    const { version } = a.deltas('x')
    await a.stop()
    const again = await catalog('a', { store })
    expect(names(everyDelta(again, 'x'))).toEqual(['images:two'])
    expect(await codeOf(() => again.clear('x', { version: version + 5 }))).toBe('CATALOG_VERSION_UNKNOWN')
    expect(everyDelta(again, 'x')).toHaveLength(1)
  })

  test.each([
    [
      'after a restart',
      async (a: Catalog, store: Store) => {
        await a.stop()
        return await catalog('a', { store })
      },
    ],
    [
      'after it was forgotten',
      async (a: Catalog) => {
        a.deltas('somebody else')
        return a
      },
    ],
  ])('a late acknowledgement %s takes nothing that was returned since', async (_, pass) => {
    const store = closing(memoryStore())
    const a = await catalog('a', { store, catalog: { consumersMax: 1 } })
    await a.add({ kind: 'images', id: 'one' })
    const { version } = a.deltas('x')
    expect(version).toBe(1)
    const later = await pass(a, store)
    await later.add({ kind: 'images', id: 'two' })
    later.deltas('x')
    expect(await codeOf(() => later.clear('x', { version }))).toBe('CATALOG_VERSION_UNKNOWN')
    expect(names(everyDelta(later, 'x')).sort()).toEqual(['images:one', 'images:two'])
  })

  test('receives a state in place of compacted changes, and becomes equal', async () => {
    const store = closing(memoryStore())
    const a = await catalog('a', { store, replication: { foldBytesMin: 1 } })
    const entry = { kind: 'images', id: 'i' } as const
    for (let size = 0; size < 30; size += 1) await a.add(entry, { size, note: 'x'.repeat(50) })
    await a.stop()
    const again = await catalog('a', { store })
    const deltas = wired(everyDelta(again, 'x')) as Delta[]
    expect(deltas[0]).toMatchObject({
      type: 'state',
      entries: { images: { i: { size: expect.any(Number) } }, snapshots: {} },
    })
    const b = await catalog('b')
    expect((await b.apply(deltas)).waiting).toEqual([])
    expect(await bytesOf(b)).toEqual(await bytesOf(again))
    expect(contentOf(b)).toEqual(contentOf(again))
    await again.clear('x', 'returned')
    expect(everyDelta(again, 'x')).toEqual([])
  })

  test('gets an error for an invalid cursor', async () => {
    const a = await filled(1)
    expect(await codeOf(() => a.deltas('x', { cursor: 'bm9uZQ' }))).toBe('CATALOG_CURSOR_INVALID')
  })

  test('is forgotten if there are too many and it was inactive for the longest time, and then receives everything again', async () => {
    const store = closing(memoryStore())
    const options = { store, catalog: { consumersMax: 2 } }
    const a = await catalog('a', options)
    await a.add({ kind: 'images', id: 'i' })
    for (const name of ['x', 'y']) {
      a.deltas(name)
      await a.clear(name, 'returned')
    }
    expect(a.deltas('x').deltas).toEqual([])
    expect(a.deltas('z').deltas).toHaveLength(1)
    expect(a.status().consumers).toBe(2)
    await a.stop()
    const again = await catalog('a', options)
    expect(again.status().consumers).toBe(1)
    expect(['x', 'y'].map((name) => again.deltas(name).deltas.length)).toEqual([0, 1])
  })
})
