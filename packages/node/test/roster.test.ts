import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, it, vi } from 'vitest'
import { type JoineryNode, rosterMetrics, rosterOf } from '../src/index.ts'
import { closing, converged, increment, set, testNetwork, until } from './nodes.ts'
import { storeWith } from './placement/cluster.ts'

const PREFIX = 'own/node/roster/1/'
const namesOn = (node: JoineryNode): string[] =>
  rosterOf(node)
    .status()
    .nodes.map((each) => each.node)

/** Starts `a` and `b`, which have synced. `start` runs one of them again, without an address to join. */
async function pair() {
  const network = testNetwork()
  const stores = { a: closing(memoryStore()), b: closing(memoryStore()) }
  const start = (node: 'a' | 'b', store: Store = stores[node]) => network.start({ node, store })
  const [a, b] = [await start('a'), await start('b')]
  await set(a, 'page', increment('n'))
  expect(rosterOf(a).state).toBe('standalone')
  b.join(a.status().address)
  expect(rosterOf(b).state).toBe('never-synced')
  await until(
    () =>
      rosterOf(a)
        .status()
        .nodes.filter(({ hasSynced }) => hasSynced).length === 2,
  )
  expect(b.documents()).toEqual(['page'])
  return { a, b, start, stores, network }
}

it('reports a peer as down after a restart, and finds it again', async () => {
  const { a, b, start } = await pair()
  await Promise.all([a.stop(), b.stop()])
  const first = await start('a')
  expect(await rosterMetrics(rosterOf(first)).text()).toContain('\njoinery_node_roster_nodes_down 1\n')
  expect([await rosterOf(first).caughtUp(1), rosterOf(first).state]).toEqual([false, 'catching-up'])
  expect(first.status().members).toContainEqual(expect.objectContaining({ node: 'b', state: 'dead' }))
  const second = await start('b')
  expect(await rosterOf(second).caughtUp(30_000)).toBe(true)
  await set(second, 'later', increment('n'))
  await converged([first, second], 'later')
})

it('forgets only a known node that is not connected, and does so durably', async () => {
  const { a, b, start } = await pair()
  for (const name of ['a', 'b', 'c'])
    await expect(rosterOf(a).forget(name)).rejects.toMatchObject({ code: 'NODE_REQUEST_INVALID' })
  await b.stop()
  await rosterOf(a).forget('b')
  await a.stop()
  expect(namesOn(await start('a'))).toEqual(['a'])
})

it('keeps no peers in a copy of the store, or after leaving', async () => {
  const { a, b, start, stores } = await pair()
  await b.stop({ leave: true })
  await a.stop()
  expect(namesOn(await start('b'))).toEqual(['b'])
  const copy = storeWith(() => ({}))
  for (const { name, value } of await stores.a.values(PREFIX)) await copy.setValue(name, value)
  expect(namesOn(await start('a', copy))).toEqual(['a'])
  expect(await copy.values(PREFIX)).toHaveLength(1)
})

it('does not take a store with documents but no roster for synced, and reports a damaged entry', async () => {
  const { a, b, stores, network } = await pair()
  await Promise.all([a.stop(), b.stop()])
  for (const { name } of await stores.b.values(PREFIX)) await stores.b.setValue(name, 'AQ==')
  const storeFailed = vi.fn()
  const again = await network.start({ node: 'b', store: stores.b, observer: { storeFailed } })
  again.join('memory://a')
  expect(rosterOf(again).state).toBe('never-synced')
  expect(storeFailed).toHaveBeenCalledTimes(2)
})

it('reads a stored entry of version 1', async () => {
  const store = storeWith(({ identity }) => ({ identity: { ...identity, storeId: 's' } }))
  await store.setValue(
    `${PREFIX}x`,
    Buffer.from('0161 0172 00 0173 02 05 03 00 07'.replaceAll(' ', ''), 'hex').toString('base64'),
  )
  const node = await testNetwork().start({ node: 'a', store })
  expect(rosterOf(node).status()).toMatchObject({ state: 'synced', nodes: [{ storesReplaced: 2, lostShards: 7 }] })
})

it.each([
  ['0.4.0', undefined, 'catching-up'],
  ['this version', 'true', 'never-synced'],
])('reads the roster of a node that had only joined under %s', async (_, refusing, state) => {
  const store = storeWith(({ identity }) => ({ identity: { ...identity, storeId: 's' } }))
  const entries = { a: '0161 0172 00 0173 00 05 02 00 00', b: '0162 0172 00 0174 00 05 03 00 00' }
  for (const [name, hex] of Object.entries(entries))
    await store.setValue(PREFIX + name, Buffer.from(hex.replaceAll(' ', ''), 'hex').toString('base64'))
  await store.setValue('own/node/refusing', refusing)
  expect(rosterOf(await testNetwork().start({ node: 'a', store })).state).toBe(state)
})
