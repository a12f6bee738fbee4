import { memoryStore } from '@joinery/storage/memory'
import { expect, test, vi } from 'vitest'
import { runningOf } from '../src/cluster.ts'
import type { Cluster } from '../src/index.ts'
import { assign } from '../src/view/assignments.ts'
import { converged, stoppedAfter, testNetwork } from './clusters.ts'

const IDS = Array.from({ length: 20 }, (_, i) => `vm-${i}`)
const web = { status: 'running', cpuCores: 4, tags: ['pci'], metadata: { owner: 'shop' } }

async function settled(clusters: readonly Cluster[]): Promise<void> {
  await converged(clusters)
  await Promise.all(clusters.map((each) => runningOf(each).survivors.settled()))
  await converged(clusters)
}

/** Three nodes that all have what `fill` writes, then write while they are apart, and then meet again. */
async function merged(fill: (a: Cluster) => Promise<unknown>, write: (...all: Cluster[]) => Promise<unknown>) {
  const all = await testNetwork().several('a', 'b', 'c')
  await expect.poll(() => all.map((each) => each.listNodes().length)).toEqual([3, 3, 3])
  await fill(all[0] as Cluster)
  await converged(all)
  for (const each of all) each.isolate(true)
  await write(...all)
  for (const each of all) each.isolate(false)
  await settled(all)
  return all
}

async function addVms(cluster: Cluster): Promise<void> {
  await cluster.updateVms(new Map(IDS.map((id) => [id, web])))
  for (const id of IDS) await cluster.assignVm(id, 'c')
}

test('machines whose updates beat their removal keep fields, tags and assignments, without conflicts', async () => {
  const all = await merged(addVms, async (a, b, c) => {
    for (const id of IDS) {
      await c.updateVm(id, { cpuCores: 8 })
      await b.updateVm(id, { status: 'stopped' })
      await a.removeVm(id)
    }
  })
  for (const cluster of all) {
    const whole = { ...web, status: 'stopped', cpuCores: 8, nodeId: 'c', createdAt: expect.any(String) }
    expect(IDS.map((id) => cluster.getVm(id))).toMatchObject(IDS.map(() => whole))
    expect(cluster.conflicts()).toEqual([])
  }
})

test('a machine is made whole although the first attempt fails, and nothing else changes', async () => {
  const all = await merged(addVms, async (a, b) => {
    await b.updateVm('vm-0', { status: 'stopped' })
    await a.removeVm('vm-0')
    const { node } = runningOf(b)
    const edit = node.edit.bind(node)
    const busy = vi.spyOn(node, 'edit').mockImplementation((document, ...rest) => {
      if (!document.includes('vms')) return edit(document, ...rest)
      busy.mockRestore()
      return Promise.reject(new Error('overloaded'))
    })
  })
  await expect.poll(() => all.map((each) => each.getVm('vm-0')?.cpuCores)).toEqual([4, 4, 4])
})

test('a concurrent update brings back no field, tag or assignment that was cleared', async () => {
  const all = await merged(
    async (a) => [await addVms(a), await a.updateResource('pool', { size: 1, owner: 'x' })],
    async (a, b) => {
      await a.updateVm('vm-0', { cpuCores: null, tags: [] })
      await assign(runningOf(a), new Map([['vm-0', undefined]]), {})
      await a.updateResource('pool', { owner: null })
      await b.updateVm('vm-0', { status: 'stopped' })
      await b.updateResource('pool', { size: 2 })
    },
  )
  for (const cluster of all) {
    expect(
      Object.keys(cluster.getVm('vm-0') ?? {})
        .sort()
        .join(),
    ).toBe('createdAt,id,metadata,status,updatedAt')
    expect(cluster.getResource('pool')?.fields).toEqual({ size: 2 })
  }
})

test('nodes and resources whose updates beat their removal stay whole', async () => {
  const all = await merged(
    (a) => Promise.all([a.updateNode('x', { region: 'eu' }), a.updateResource('pool', { size: 1, owner: 'x' })]),
    (a, b) =>
      Promise.all([
        a.removeNode('x'),
        a.removeResource('pool'),
        b.updateNode('x', { status: 'draining' }),
        b.updateResource('pool', { size: 2 }),
      ]),
  )
  for (const cluster of all) {
    expect(cluster.getNode('x')).toMatchObject({ region: 'eu', status: 'draining' })
    expect(cluster.getResource('pool')?.fields).toEqual({ size: 2, owner: 'x' })
  }
})

test('a node that restarts restores the machine that it had updated', async () => {
  const { network, medium, b } = await stoppedAfter((a) => a.updateVm('vm-0', web).then(() => {}))
  await b.removeVm('vm-0')
  for (const isUpdating of [true, false]) {
    b.isolate(isUpdating)
    const store = memoryStore({ medium })
    const a = await network.start({ nodeId: 'a', store })
    if (isUpdating) await a.updateVm('vm-0', { status: 'stopped' })
    else {
      a.join(b.status().address)
      await expect.poll(() => b.getVm('vm-0')).toMatchObject({ ...web, status: 'stopped' })
    }
    await a.stop()
    await store.close()
  }
})
