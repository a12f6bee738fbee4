/** What each node of a sharded catalog stores, and what it says when it cannot answer. */
import { rosterOf } from '@joinery/node'
import { expect, test } from 'vitest'
import { REQUEST } from '../../../sync/src/replication/placement/wire.ts'
import { type Catalog, catalogSharding, type EntryEvent, entityTag, gatherCatalog } from '../../src/index.ts'
import { documentOf, shardOf } from '../../src/model/shards.ts'
import { codeOf } from '../catalogs.ts'
import { World } from './world.ts'

const entries = Array.from({ length: 24 }, (_, i) => ({ kind: 'images', id: `i${i}` }) as const)
const stores = ({ node }: Catalog, entry: (typeof entries)[number]) =>
  node.documents().includes(documentOf(shardOf(entry)))

async function sharded(copies: number, before?: (world: World) => Promise<void>) {
  const world = new World(1)
  const [a, b, c] = [await world.start('a'), await world.start('b'), await world.start('c')]
  await world.finish(Promise.all(entries.map((entry) => a.add(entry, { secret: entry.id }))))
  await world.until(() => c.status().entries.images === entries.length, 'the entries have spread')
  // The indexes are written meanwhile.
  await world.pass(10_000)
  await before?.(world)
  await world.finish(catalogSharding(a).change({ kind: 'place', rule: { copies } }))
  await world.settled()
  return { world, a, b, c }
}

test('a node keeps neither the entries nor the indexes of the shards that it has handed over', async () => {
  const { world, a } = await sharded(1)
  for (const { host: catalog, store } of world.running.values()) {
    const own = entries.filter((entry) => stores(catalog, entry))
    expect(catalog.status().entries.images).toBe(own.length)
    const indexed = (await store.values('own/catalog/index/')).map(({ name }) => name.split('/')[3])
    expect(new Set(indexed)).toEqual(new Set(own.map(shardOf)))
  }
  expect(entries.map((entry) => world.hosts.filter((each) => stores(each, entry)).length)).toEqual(entries.map(() => 1))
  expect((await world.finish(gatherCatalog(a).totals())).entries.images).toBe(entries.length)
})

test('the local methods refuse what needs the shards of other nodes', async () => {
  const { a } = await sharded(1)
  const [own, other] = [true, false].map((is) => entries.find((entry) => stores(a, entry) === is))
  if (own === undefined || other === undefined) throw new Error('expected entries on several nodes')
  expect(a.get(own)).toMatchObject(own)
  const uses = [() => a.get(other), () => a.add(other), () => a.query({}), () => a.conflicts(), () => a.deltas('x')]
  for (const use of uses) expect(await codeOf(use)).toBe('PLACEMENT_ELSEWHERE')
})

test('without an owner, reads fail or name what they lack, and the other shards stay usable', async () => {
  const { world, a, c } = await sharded(1)
  const lost = entries.filter((entry) => stores(c, entry))
  const kept = entries.filter((entry) => !stores(c, entry))
  const gathered = gatherCatalog(a)
  await world.stop('c')
  const incomplete = { shards: expect.any(Number), nodes: ['c'] }
  await expect(world.finish(gathered.query({}))).rejects.toMatchObject({
    code: 'PLACEMENT_NO_OWNER',
    extra: { incomplete },
  })
  const page = await world.finish(gathered.query({ partial: true, natural: true }))
  expect(page).toMatchObject({ items: kept, incomplete })
  for (const entry of lost) {
    expect(await codeOf(() => world.finish(gathered.get(entry)))).toBe('PLACEMENT_NO_OWNER')
    expect(await codeOf(() => world.finish(gathered.add(entry)))).toBe('PLACEMENT_NO_OWNER')
  }
  for (const entry of kept) await world.finish(gathered.update(entry, { size: 1 }))
})

test('an owner that returns with an empty disk does not answer before it has the data', async () => {
  const { world, a } = await sharded(2)
  await world.stop('b')
  world.loseDisk('b')
  const b = await world.start('b')
  // Only calls reach the node, so it does not even learn the rule.
  world.drops = (to, bytes) => to === 'b' && bytes[1] !== REQUEST
  const whole = async () => (await world.finish(gatherCatalog(a).query({ natural: true }))).items
  expect(await whole()).toMatchObject(entries)
  expect(b.status().entries.images).toBe(0)
  world.drops = () => false
  await world.until(async () => {
    expect(await whole()).toMatchObject(entries)
    return b.status().entries.images > 0 && catalogSharding(b).status()?.receiving === 0
  }, 'the node has its share again')
})

test('an entry whose only copy was lost is not reported as absent until the loss is accepted', async () => {
  const { world, a, b } = await sharded(1)
  const [lost, kept] = [true, false].map((is) => entries.find((entry) => stores(b, entry) === is))
  if (lost === undefined || kept === undefined) throw new Error('expected entries on several nodes')
  await world.stop('b')
  world.loseDisk('b')
  const replaced = await world.start('b')
  await world.until(
    () =>
      rosterOf(a.node)
        .status()
        .nodes.some(({ lostShards }) => lostShards > 0),
    'the loss is known',
  )
  await world.settled()
  const gathered = gatherCatalog(a)
  const uses = [() => gathered.get(lost), () => gathered.update(lost, { size: 1 }), () => gathered.remove(lost)]
  const codes = () => world.finish(Promise.all(uses.map((use) => codeOf(use))))
  expect(await codes()).toEqual(uses.map(() => 'PLACEMENT_LOST'))
  expect(await world.finish(gathered.get(kept))).toMatchObject(kept)
  await world.finish(rosterOf(replaced.node).acceptLoss())
  await world.until(async () => (await codes())[0] === undefined, 'the loss is accepted')
  expect(await codes()).toEqual([undefined, 'CATALOG_NOT_FOUND', 'CATALOG_NOT_FOUND'])
})

test('a forwarded write runs once, however often its request arrives', async () => {
  const { world, a } = await sharded(1)
  world.loss = 20
  for (const entry of entries) {
    const code = await codeOf(() => world.finish(gatherCatalog(a).remove(entry)))
    expect([undefined, 'PLACEMENT_UNCONFIRMED', 'PLACEMENT_NO_OWNER']).toContain(code)
  }
})

test('conflicts, explanations and last writes come from all owners, in the order of a single node', async () => {
  let expected: unknown
  const read = async (world: World, node: string) => {
    const catalog = gatherCatalog(world.host(node))
    const first = await world.finish(catalog.conflicts({ limit: 15 }))
    const rest = await world.finish(catalog.conflicts({ cursor: first.cursor }))
    expect([first.items.length, rest.items.length]).toEqual([15, entries.length - 15])
    const explained = Promise.all(entries.map((entry) => catalog.get(entry, { explain: true })))
    return [first, rest, await world.finish(explained), await world.finish(catalog.query({ changed: true }))]
  }
  const { world } = await sharded(1, async (whole) => {
    const writers = [whole.host('a'), whole.host('b')]
    await whole.finish(
      Promise.all(writers.flatMap((each, size) => entries.map((entry) => each.update(entry, { size })))),
    )
    await whole.pass(5_000)
    expected = await read(whole, 'c')
  })
  for (const node of world.running.keys()) expect(await read(world, node)).toEqual(expected)
})

test('a watcher hears of each change once, of no move, and of missing owners', async () => {
  const { world, a, b } = await sharded(2)
  const [events, resets]: [EntryEvent[], unknown[]] = [[], []]
  gatherCatalog(a).watch({ event: (event) => events.push(event), reset: (incomplete) => resets.push(incomplete) })
  await world.until(() => resets.length > 0, 'the owners are followed')
  await world.finish(Promise.all(entries.map((entry) => gatherCatalog(b).update(entry, { size: 7 }))))
  await world.pass(5_000)
  expect(events.map(({ id, metadata }) => [id, metadata?.size]).sort()).toEqual(entries.map(({ id }) => [id, 7]).sort())
  await world.finish(catalogSharding(a).change({ kind: 'place', rule: { copies: 1 } }))
  await world.settled()
  await world.stop('c')
  await world.until(() => resets.at(-1) !== undefined, 'the watcher has learned of the missing owner')
  expect(resets.at(-1)).toMatchObject({ nodes: ['c'] })
  await world.start('c')
  await world.until(() => resets.at(-1) === undefined, 'all owners are followed again')
  expect(events).toHaveLength(entries.length)
})

test('a batch reaches the owners of its entries, which check its conditions', async () => {
  const { world, a } = await sharded(1)
  const gathered = gatherCatalog(a)
  const writes = entries.flatMap((entry) => {
    const write = { op: 'update', ...entry, ifMatch: entityTag({ metadata: { secret: entry.id } }) } as const
    return [1, 2].map((n) => ({ ...write, metadata: { n } }))
  })
  expect(await world.finish(gathered.batch(writes))).toMatchObject(
    entries.flatMap((entry) => [
      { ...entry, created: false },
      { ...entry, code: 'CONDITION_FAILED' },
    ]),
  )
  expect((await world.finish(gathered.query({ q: 'n:1' }))).items).toHaveLength(entries.length)
  for (const entry of entries.slice(0, 6)) {
    expect(await world.finish(codeOf(() => gathered.add(entry, {}, { ifNoneMatch: '*' })))).toBe('CONDITION_FAILED')
  }
})
