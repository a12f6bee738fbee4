import type { Store } from '@joinery/sync'
import { expect, it } from 'vitest'
import { type JoineryNode, type NodeOptions, placementOf, rosterOf, tombstonesOf } from '../src/index.ts'
import { converged, increment, set, testNetwork, until, value } from './nodes.ts'
import { inEurope, read, settled, storeWith, threeNodes } from './placement/cluster.ts'

const statusOf = (node: JoineryNode) => tombstonesOf(node).status()

function collected(nodes: readonly JoineryNode[]): Promise<void> {
  return until(
    () => nodes.map(statusOf).every(({ tombstones, epoch }) => tombstones === 0 && epoch > 0),
    'no tombstone is left',
  )
}

async function storedIds(store: Store): Promise<string[]> {
  return (await store.documents('node', { limit: 100, deleted: true })).items.map(({ key }) => key.id)
}

/** Starts `a`, which removes tombstones at once, and `b`. Both have the documents `kept` and `old`. */
async function pair(ofA: Partial<NodeOptions> = {}) {
  const network = testNetwork()
  const store = storeWith(({ identity }) => ({ identity: { ...identity, continuous: true } }))
  const a = await network.start({ node: 'a', keepDeletedMs: 0, ...ofA })
  const start = async (node: string, options: Partial<NodeOptions> = {}): Promise<JoineryNode> => {
    const started = await network.start({ node, ...options })
    started.join(a.status().address)
    return started
  }
  const b = await start('b', { store })
  for (const name of ['kept', 'old']) await set(a, name, increment('n'))
  await converged([a, b], 'old')
  await until(() => rosterOf(b).state === 'synced')
  return { a, b, store, start, network }
}

it('removes tombstones from all stores, and lets the document be created again', async () => {
  const { a, b, store, start } = await pair()
  const actors = { kept: a.actorOf('kept'), old: a.actorOf('old') }
  await a.delete('old')
  await collected([a, b])
  await until(async () => (await storedIds(store)).join() === 'kept\n1')
  await b.stop()
  const again = await start('b', { store })
  await set(a, 'old', increment('n', 5))
  await converged([a, again], 'old')
  expect(await value(again, 'old')).toEqual({ n: 5 })
  expect(a.actorOf('old')).not.toBe(actors.old)
  expect(a.actorOf('kept')).toBe(actors.kept)
})

it('keeps the actor of a document across removals and restarts', async () => {
  const { a, b, store, start } = await pair()
  await a.delete('old')
  await collected([a, b])
  await set(b, 'new', increment('n'))
  const actor = b.actorOf('new')
  await b.delete('kept')
  await until(() => statusOf(b).collected === 2)
  await b.stop()
  expect((await start('b', { store })).actorOf('new')).toBe(actor)
})

it('keeps tombstones that are too young', async () => {
  let aheadMs = 0
  const { a, b } = await pair({ keepDeletedMs: 3_000, wallMs: () => Date.now() + aheadMs })
  await set(a, 'young', increment('n'))
  await a.delete('old')
  aheadMs = 50_000
  await a.delete('young')
  aheadMs = 25_000
  await until(() => statusOf(b).collected > 0)
  expect(statusOf(b)).toMatchObject({ collected: 1, tombstones: 1 })
})

it('waits for a member that is down, and fences it once it is forgotten', async () => {
  const { a, b, store, start } = await pair()
  await b.stop()
  await a.delete('old')
  await until(() => statusOf(a).waitingFor.includes('b'))
  expect(statusOf(a).tombstones).toBe(1)
  await rosterOf(a).forget('b')
  await collected([a])

  const fenced = await start('b', { store })
  await until(() => rosterOf(fenced).state === 'fenced')
  expect(statusOf(fenced).fencedBy).toBe('a')
  expect(a.documents()).toEqual(['kept'])
  expect(rosterOf(a).status()).toMatchObject({ state: 'synced', nodes: [{ node: 'a' }] })

  await expect(tombstonesOf(a).rejoin()).rejects.toMatchObject({ code: 'NODE_REQUEST_INVALID' })
  await tombstonesOf(fenced).rejoin()
  await converged([a, fenced], 'old')
  await until(() => rosterOf(fenced).state === 'synced')
})

it('fences a restored store, also after it has been started without peers', async () => {
  const { a, b, store, start, network } = await pair()
  await b.stop()
  for (const { name } of await store.values('own/node/roster/')) await store.setValue(name, undefined)
  await a.delete('old')
  await rosterOf(a).forget('b')
  await collected([a])
  await (await network.start({ node: 'b', store })).stop()
  const restored = await start('b', { store })
  await until(() => rosterOf(restored).state === 'fenced')
  expect([a.documents(), rosterOf(a).state]).toEqual([['kept'], 'synced'])
})

it('admits new nodes, with what they wrote before they joined', async () => {
  const { a, b, network } = await pair()
  await a.delete('old')
  await collected([a, b])
  const c = await network.start({ node: 'c' })
  await set(c, 'early', increment('n'))
  c.join(b.status().address)
  await converged([a, b, c], 'early')
  await until(() => rosterOf(c).state === 'synced')
  await c.stop({ leave: true })
})

it('holds back the write of a new document until its former tombstone is out of the store', async () => {
  let release = (): void => {}
  const gate = new Promise<void>((resolve) => {
    release = resolve
  })
  const store = storeWith((inner) => ({
    forget: (keys: Parameters<NonNullable<Store['forget']>>[0]) => gate.then(() => inner.forget?.(keys)),
  }))
  const { a, b } = await pair({ store })
  await a.delete('old')
  await collected([a, b])
  const written = set(a, 'old', increment('n', 5))
  await set(a, 'kept', increment('n'))
  release()
  await written
  expect(await storedIds(store)).toEqual(['kept\n1', 'old\n1'])
  await converged([a, b], 'old')
})

it('removes the tombstones of documents that only some nodes store', async () => {
  const { paris, tokyo, all, start } = await threeNodes()
  const rome = await start('rome', { keepDeletedMs: 0 })
  await until(() => paris.status().members.length === 4)
  await placementOf(paris).place({ ...inEurope, copies: 3 })
  await settled([...all, rome])
  await set(tokyo, 'eu/order', increment('n'))
  await tokyo.delete('eu/order')
  await collected([...all, rome])
  await set(tokyo, 'eu/order', increment('n', 5))
  expect(await read(tokyo, 'eu/order')).toEqual({ n: 5 })
})

it.each([[{ keepDeletedMs: -1 }, 'expected a duration of 0 ms or more, got -1']])(
  'refuses %o',
  async (options, message) => {
    await expect(testNetwork().start({ node: 'a', ...options })).rejects.toThrow(message)
  },
)
