// Integration test: whole clusters with simulated time.
import { expect, test } from 'vitest'
import { runningOf } from '../../src/cluster.ts'
import { Gathering } from '../../src/gathering/gather-cluster.ts'
import { clusterRoster, clusterSharding, gatherCluster, type RecordEvent } from '../../src/index.ts'
import { writeRecords } from '../../src/inventory/write.ts'
import { code } from '../clusters.ts'
import { World } from './world.ts'

/** `vm0` and `vm1` are in the EU, and the others in the US. */
const IDS = ['vm0', 'vm1', 'vm2', 'vm3']

async function placed(): Promise<World> {
  const world = new World(1)
  await world.fill(IDS)
  await world.place()
  await world.atHome()
  return world
}

test('a region reads, writes and lists its own machines while the other is down', async () => {
  const world = await placed()
  for (const node of ['us1', 'us2']) await world.stop(node)
  const eu = gatherCluster(world.host('eu2'))
  expect(await world.finish(eu.updateVm('vm0', { cpuCores: 2 }))).toMatchObject({ cpuCores: 2, tags: ['old'] })
  expect((await world.finish(eu.listVms({ region: 'eu' }))).vms).toMatchObject([{ id: 'vm0' }, { id: 'vm1' }])
  expect(await code(world.finish(eu.getVm('vm2')))).toBe('PLACEMENT_NO_OWNER')
  expect(await code(world.finish(eu.listVms()))).toBe('PLACEMENT_NO_OWNER')

  await world.finish(eu.assignVm('vm0', 'us1'))
  await world.pass(10_000)
  expect(await world.finish(eu.updateVm('vm0', { cpuCores: 4 }))).toMatchObject({ region: 'us' })
  for (const node of ['us1', 'us2']) await world.start(node, 'us')
  await world.atHome()
  expect(world.host('us2').getVm('vm0')).toMatchObject({ cpuCores: 4 })
})

test('a move keeps the times and authors of writes, is counted once, and is no removal to a watcher', async () => {
  const world = await placed()
  const us = gatherCluster(world.host('us2'))
  const { writes } = await world.finish(us.explainVm('vm0'))
  const events: RecordEvent[] = []
  await world.finish(new Promise((reset) => us.watch({ event: (event) => events.push(event), reset })))
  await world.finish(us.assignVm('vm0', 'us1'))
  await world.atHome()
  await world.finish(us.updateVm('vm0', { cpuCores: 2 }))
  await world.pass(1_000)
  expect((await world.finish(us.explainVm('vm0'))).writes.status).toEqual(writes.status)
  expect((await world.finish(us.stats())).cluster).toMatchObject({ vms: 4, assignments: 4 })
  const reported = events.flatMap((event) => (event.type === 'vm' ? [event.vm] : []))
  expect(reported).not.toContain(undefined)
  expect(reported.at(-1)).toMatchObject({ id: 'vm0', cpuCores: 2 })
})

test('a write that arrives during a move waits, and is made in the new home', async () => {
  const world = await placed()
  await world.finish(world.host('eu1').assignVm('vm0', 'us1'))
  while (world.homesAt('us1', 'vm0').length === 0) await world.pass(10)
  await world.finish(gatherCluster(world.host('eu2')).updateVm('vm0', { cpuCores: 8 }))
  expect(['us1', 'us2'].map((node) => world.host(node).getVm('vm0')?.cpuCores)).toContain(8)
})

test('the writes and removals of an owner that has missed the end of a move follow the machine', async () => {
  const world = await placed()
  const late = world.host('eu2')
  await world.finish(world.host('eu1').assignVm('vm0', 'us1'))
  await world.until(() => runningOf(late).assignments.get('vm0')?.node === 'us1', 'the assignment has spread')
  while (world.homesAt('us1', 'vm0').length === 0) await world.pass(10)
  late.isolate(true)
  await world.finish(late.updateVm('vm0', { cpuCores: 8, tags: [] }))
  await world.until(() => world.homesAt('eu1', 'vm0').length === 0, 'the machine has left')
  await world.finish(world.host('us1').updateVm('vm0', { memoryMb: 512 }))
  late.isolate(false)
  await world.atHome()
  await world.until(() => world.host('us2').getVm('vm0')?.cpuCores === 8, 'the write has arrived')
  expect(world.host('us2').getVm('vm0')).toMatchObject({ status: 'running', memoryMb: 512 })
  expect(world.host('us2').getVm('vm0')?.tags).toBeUndefined()
})

test('the digests of all nodes are equal only while the owners of each machine agree', async () => {
  const world = await placed()
  const digests = async () => {
    const all = await world.finish(Promise.all(world.hosts.map((each) => gatherCluster(each).stats({ partial: true }))))
    return new Set(all.map(({ digest }) => digest)).size
  }
  await world.until(async () => (await digests()) === 1, 'the digests are equal')
  world.drops = (to, _, from) => [to, from].every((node) => node.startsWith('eu'))
  await world.finish(world.host('eu2').updateVm('vm0', { cpuCores: 8 }))
  expect(await digests()).toBeGreaterThan(1)
  world.drops = () => false
  await world.until(async () => (await digests()) === 1, 'the digests are equal again')
})

test('after the loss of all copies, no list looks complete until the loss is accepted', async () => {
  const world = await placed()
  const eu = gatherCluster(world.host('eu1'))
  for (const node of ['us1', 'us2']) await world.stop(node)
  for (const node of ['us1', 'us2']) {
    world.loseDisk(node)
    await world.start(node, 'us')
  }
  await world.until(async () => {
    const refusal = await code(world.finish(eu.listVms()))
    expect(refusal).toBeDefined()
    return refusal === 'PLACEMENT_LOST'
  }, 'the loss is reported')
  await world.settled()
  await world.pass(10_000)
  const stats = await world.finish(eu.stats({ partial: true }))
  expect(stats).toMatchObject({ cluster: { vms: 2 }, incomplete: { isLost: true } })
  // The owner that gives up first reports the loss. The other may then take the empty shards from it.
  const nodes = stats.incomplete?.nodes ?? []
  expect([['us1'], ['us2'], ['us1', 'us2']]).toContainEqual(nodes)
  expect(await world.finish(eu.updateVm('vm0', { cpuCores: 2 }))).toMatchObject({ cpuCores: 2 })
  expect((await world.finish(eu.conflicts({ partial: true }))).conflicts).toEqual([])
  expect(await code(world.finish(eu.getVm('vm2')))).toBe('PLACEMENT_LOST')
  expect(await code(world.finish(eu.updateVm('vm2', { cpuCores: 2 })))).toBe('PLACEMENT_LOST')

  for (const node of nodes) await world.finish(clusterRoster(world.host(node)).acceptLoss())
  await world.until(async () => (await code(world.finish(eu.listVms()))) === undefined, 'lists work again')
})

test('a node that may have the only copy is retired only if the loss is accepted', async () => {
  const world = await placed()
  const sharding = clusterSharding(world.host('eu1'))
  await world.stop('us2')
  await expect(world.finish(sharding.plan({ kind: 'retire', node: 'us2' }))).rejects.toThrow('only 1 of 2 copies')
  const short = await world.finish(sharding.plan({ kind: 'retire', node: 'us2', acceptLoss: true }))
  expect(short.warnings).toEqual([expect.stringContaining('only 1 of 2 copies')])

  await world.stop('us1')
  const rule = { copies: 2, ownRegion: true, regions: ['eu'] }
  const { warnings } = await world.finish(sharding.change({ kind: 'place', rule }))
  expect(warnings).toContainEqual(expect.stringMatching(/us1, us2 may have the data, which cannot move/))
  await expect(world.finish(sharding.change({ kind: 'retire', node: 'us1' }))).rejects.toMatchObject({
    code: 'PLACEMENT_INVALID',
    message: expect.stringContaining('us1 may have the data'),
  })
  for (const node of ['us1', 'us2']) await world.finish(sharding.change({ kind: 'retire', node, acceptLoss: true }))
  const eu = gatherCluster(world.host('eu2'))
  await world.until(async () => (await code(world.finish(eu.listVms()))) === undefined, 'lists work again')
})

test('a rule without regions warns, and still finds the machines in their homes', async () => {
  const world = await placed()
  const sharding = clusterSharding(world.host('eu1'))
  const { warnings } = await world.finish(sharding.change({ kind: 'unplace' }))
  expect(warnings).toEqual(['eu', 'us'].map((region) => expect.stringContaining(`kept in ${region}`)))
  await world.settled()
  await world.pass(5_000)
  expect(sharding.status()?.rules).toEqual([])
  for (const cluster of world.hosts) expect(cluster.listVms().vms.map(({ id }) => id)).toEqual(IDS)
})

test('a removed machine leaves no rows after 30 days', async () => {
  const world = await placed()
  await world.finish(gatherCluster(world.host('us1')).removeVm('vm0'))
  await world.pass(5_000)
  const traces = () =>
    world.hosts.flatMap((cluster) => {
      const { homes, moves, assignments } = runningOf(cluster)
      return [assignments.get('vm0'), ...homes.placesOf('vm0').map((each) => moves.getIn(each, 'vm0'))].filter(Boolean)
    })
  expect(traces()).not.toEqual([])
  for (const node of [...world.running.keys()]) await world.stop(node)
  world.skip(31 * 86_400_000)
  for (const node of ['eu1', 'eu2', 'us1', 'us2']) await world.start(node, node.slice(0, 2))
  await world.until(() => traces().length === 0, 'the rows have expired')
  expect((await world.finish(gatherCluster(world.host('us1')).listVms())).vms).toHaveLength(3)
})

test('an invalid rule changes nothing', async () => {
  const world = new World(1)
  await world.fill(IDS)
  expect(await code(world.place({ ownRegion: true, regions: ['eu', 'moon'] }))).toBe('PLACEMENT_INVALID')
  expect(await code(world.place({ ownRegion: true, nodes: ['eu1'] }))).toBe('PLACEMENT_INVALID')
  expect(clusterSharding(world.host('eu1')).status()).toBeUndefined()
})

test('the values of a machine that is imported with its node never reach another region', async () => {
  const world = await placed()
  const records = Array.from({ length: 20 }, (_, i) => ({
    id: `new${i}`,
    nodeId: 'host',
    region: 'us',
    tags: ['secret'],
  }))
  await world.finish(writeRecords(new Gathering(world.host('eu1'), undefined), records, {}))
  const isStoredAt = (node: string) => records.some(({ id }) => world.homesAt(node, id).length > 0)
  for (let step = 0; step < 100; step += 1) {
    expect(['eu1', 'eu2'].filter(isStoredAt)).toEqual([])
    await world.pass(20)
  }
  await world.atHome()
  expect(world.host('us2').getVm('new7')).toMatchObject({ tags: ['secret'], region: 'us' })
})

test('a machine whose update beats its removal stays whole, also through later moves', async () => {
  const world = await placed()
  const [eu1, eu2] = [world.host('eu1'), world.host('eu2')]
  eu2.isolate(true)
  await world.finish(eu2.updateVm('vm0', { cpuCores: 2 }))
  await world.finish(eu1.removeVm('vm0'))
  eu2.isolate(false)
  await world.pass(60_000)
  const cluster = gatherCluster(eu1)
  const whole = { status: 'running', cpuCores: 2, tags: ['old'] }
  expect(await world.finish(cluster.getVm('vm0'))).toMatchObject({ ...whole, nodeId: 'eu1' })
  for (const node of ['us1', 'eu1']) {
    await world.finish(cluster.assignVm('vm0', node))
    await world.atHome()
    expect(world.host(node).getVm('vm0')).toMatchObject(whole)
  }
})
