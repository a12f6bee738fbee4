/** Documents that the disk has lost: the node runs without them until it receives them from the others. */
import { storedDocuments } from '@joinery/node/internal'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { ReplicationError } from '@joinery/sync/replication'
import { expect, onTestFinished, test, vi } from 'vitest'
import { inOneDocument } from '../src/model/shards.ts'
import { Records } from '../src/view/records.ts'
import { code, converged, scheduler, stoppedAfter, storeWith, testNetwork, until } from './clusters.ts'

/** A store that has lost the documents with this prefix. */
function losing(store: Store, isLost: (document: string) => boolean): Store {
  const check = (id: string): void => {
    if (isLost(id)) throw new StoreError('STORE_IO', 'a bad sector')
  }
  return storeWith(store, {
    async log(key, options) {
      check(key.id)
      return await store.log(key, options)
    },
    async snapshot(key) {
      check(key.id)
      return await store.snapshot(key)
    },
  })
}

test('a node starts without lost documents, and receives them from the others', async () => {
  const { network, medium, b } = await stoppedAfter(async (a) => {
    await a.updateVm('vm-1', { status: 'running' })
    await a.addToCounter('starts', 3)
  })
  b.isolate(true)
  const again = await network.start({
    nodeId: 'a',
    region: 'elsewhere',
    store: losing(memoryStore({ medium }), () => true),
    limits: { heartbeatMs: 20 },
  })
  expect([again.getVm('vm-1'), (await again.stats()).cluster.counters]).toEqual([undefined, 0])
  expect(await code(again.updateVm('vm-1', { status: 'stopped' }))).toBe('REPLICATION_DAMAGED')
  b.isolate(false)
  again.join(b.status().address)
  await until(() => again.getVm('vm-1')?.status === 'running', 'the machine is there again')
  await until(() => b.getNode('a')?.region === 'elsewhere', 'the node says where it is now')
  await converged([again, b])
  expect((await again.counters()).get('starts')).toBe(3)
})

test('a failed write keeps the assignment of the machine', async () => {
  const { network, medium, b } = await stoppedAfter(async (a) => {
    await a.updateVm('vm-1', { status: 'running' })
    await a.assignVm('vm-1', 'a')
  })
  const damaged = losing(memoryStore({ medium }), (id) => id.startsWith('vms/'))
  const again = await network.start({ nodeId: 'a', store: damaged })
  expect(await code(again.updateVm('vm-1', { status: 'stopped' }))).toBe('REPLICATION_DAMAGED')
  again.join(b.status().address)
  await until(() => again.getVm('vm-1') !== undefined, 'the machine is there again')
  await converged([again, b])
  expect([again.getVm('vm-1')?.nodeId, b.getVm('vm-1')?.nodeId]).toEqual(['a', 'a'])
})

test('a node keeps its credits while another document is repaired, and can receive more', async () => {
  const quick = { limits: { heartbeatMs: 20 }, replication: { presenceMs: 20 } }
  const { network, medium, b } = await stoppedAfter(async (a, other) => {
    await a.updateVm('vm-1', { status: 'running' })
    await a.addCredits('gpu', 10)
    await other.addCredits('gpu', 2)
  }, quick)
  const bad = memoryStore({ medium })
  const repaired = await network.start({ nodeId: 'a', store: losing(bad, (id) => id.startsWith('vms/')), ...quick })
  repaired.join(b.status().address)
  await until(() => repaired.getVm('vm-1') !== undefined, 'the machine is there again')
  await until(() => b.getNode('a')?.alive === true, 'b has heard of it')
  await b.transferCredits('gpu', 'a', 2)
  await until(async () => (await repaired.credits())[0]?.held === 12, 'it holds all of them')
  await repaired.updateVm('vm-1', { status: 'stopped' })
  await repaired.stop()
  await bad.close()

  const again = await network.start({ nodeId: 'a', store: memoryStore({ medium }) })
  expect(await again.credits()).toEqual([{ resource: 'gpu', available: 12, held: 12 }])
  again.join(b.status().address)
  await again.updateVm('vm-1', { status: 'running' })
  await converged([again, b])
  expect(b.getVm('vm-1')?.status).toBe('running')
})

test('data that only this node had and lost is not shown', async () => {
  let isLost = false
  const a = await testNetwork().start({
    nodeId: 'a',
    store: losing(memoryStore(), (id) => isLost && id.startsWith('vms/')),
    // An unused document is read from the store.
    replication: { documentsLoadedMax: 1 },
  })
  await a.updateVm('vm-1', { status: 'running' })
  await a.addToCounter('starts', 1)
  isLost = true
  expect(await code(a.explainVm('vm-1'))).toBe('REPLICATION_DAMAGED')
  await until(() => a.getVm('vm-1') === undefined, 'it is gone')
})

test('records are read again if the node was too busy when their document was reset', async () => {
  const store = memoryStore()
  const node = await testNetwork().plain('a', store)
  const listeners = { onChange: () => {}, onConflict: () => {} }
  const records = new Records({
    node,
    stored: storedDocuments(node),
    scheduler,
    division: inOneDocument('resources'),
    kind: 'resource',
    isShown: () => true,
    ...listeners,
  })
  onTestFinished(async () => {
    records.close()
    await node.stop()
    await store.close()
  })
  await records.open()
  await records.edit(['gpu'], () => new Map([['total', 4]]), {})
  expect(records.get('gpu')).toEqual({ total: 4 })
  const busy = new ReplicationError('REPLICATION_BUSY', 'no room for more')
  vi.spyOn(node, 'read').mockRejectedValueOnce(busy).mockRejectedValueOnce(busy)
  await node.delete('resources')
  await expect.poll(() => records.get('gpu')).toBeUndefined()
})
