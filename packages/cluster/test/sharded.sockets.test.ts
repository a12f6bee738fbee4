/** The HTTP API of a sharded cluster, with a single node as the oracle. */
import { expect, test } from 'vitest'
import { type Cluster, clusterSharding, gatherCluster, type RecordEvent } from '../src/index.ts'
import { code, converged, testNetwork, until } from './clusters.ts'
import { ask, serve } from './hosts.ts'

const vms = Array.from({ length: 60 }, (_, i) => ({
  id: `vm${i}`,
  status: i % 3 === 0 ? 'stopped' : 'running',
  tags: [`t${i % 2}`],
  nodeId: `host${i % 4}`,
  region: i % 2 === 0 ? 'north' : 'south',
}))

async function sharded(rule: object) {
  const network = testNetwork()
  const clusters: Cluster[] = []
  for (const nodeId of ['a', 'b', 'c']) {
    const cluster = await network.start({ nodeId, region: nodeId === 'a' ? 'us' : 'eu' })
    for (const other of clusters) cluster.join(other.status().address)
    clusters.push(cluster)
  }
  const [a, b, c] = clusters as [Cluster, Cluster, Cluster]
  await until(() => a.status().members.length === 3, 'the nodes have met')
  const [first, second] = [await serve(a), await serve(b)]
  expect((await ask(first, 'POST', '/v1/vms', { vms })).body).toEqual({ written: vms.length })
  await converged(clusters)
  expect((await ask(first, 'POST', '/v1/placement', { kind: 'place', rule })).status).toBe(200)
  await until(
    () =>
      clusters
        .map((each) => clusterSharding(each).status())
        .every((one) => one && one.handOver.remaining + one.receiving === 0),
    'the shards have moved',
  )
  return { a, b, c, first, second }
}

/** Removes the times of writes, and the figures of the responding node. */
function comparable(value: unknown): unknown {
  const own = new Set(['createdAt', 'updatedAt', 'time', 'by', 'requestId'])
  return JSON.parse(JSON.stringify(value, (name, each: unknown) => (own.has(name) ? undefined : each)))
}

const requests: readonly (readonly [string, string, object?])[] = [
  ['GET', '/v1/vms?limit=7'],
  ['GET', '/v1/vms?limit=7&natural=1&after=vm8'],
  ['GET', '/v1/vms?region=north&status=running&tag=t0&limit=20'],
  ['GET', '/v1/vms?node=host1&limit=15'],
  ['GET', '/v1/vms?prefix=vm1'],
  ['GET', '/v1/vms/absent'],
  ['PUT', '/v1/vms/new', { cpuCores: 2, metadata: { os: 'debian' } }],
  ['PUT', '/v1/vms/new', { cpuCores: -1 }],
  ['PUT', '/v1/nodes/late', { region: 'west' }],
  ['PUT', '/v1/vms/new/assignment', { node: 'late' }],
  ['PUT', '/v1/vms/new/assignment', { node: 'absent' }],
  ['POST', '/v1/vms/vm1/migration', { from: 'host1', to: 'late' }],
  ['POST', '/v1/vms/vm2/migration', { from: 'host1', to: 'late' }],
  ['POST', '/v1/vms/vm3/tags', { add: ['x'], remove: ['t1'] }],
  ['GET', '/v1/vms/vm3/explain'],
  ['DELETE', '/v1/vms/vm4'],
  ['DELETE', '/v1/vms/vm4'],
  ['POST', '/v1/inventory/remove', { records: [{ id: 'vm5' }, { id: 'vm6' }, { id: 'absent' }] }],
  ['POST', '/v1/vms', { vms: [{ id: 'vm7', complete: true }, { id: 'vm5' }] }],
  ['POST', '/v1/inventory/compare', { vms }],
  ['GET', '/v1/nodes/late'],
  ['GET', '/v1/nodes/host0'],
  ['GET', '/v1/vms?limit=1000'],
]

test('a node outside the region of the rule stores no machine, and answers like a node that has all', async () => {
  const { a, b, c, first } = await sharded({ copies: 1, regions: ['eu'] })
  const stored = await Promise.all([a, b, c].map(async (each) => (await each.stats()).cluster.vms))
  expect([stored[0], (stored[1] ?? 0) + (stored[2] ?? 0)]).toEqual([0, vms.length])
  expect(await code(() => a.listVms())).toBe('PLACEMENT_ELSEWHERE')
  expect(await code(a.updateVm('vm1', {}))).toBe('PLACEMENT_ELSEWHERE')
  const oracle = await serve(await testNetwork().start({ nodeId: 'a' }))
  await ask(oracle, 'POST', '/v1/vms', { vms })
  for (const request of requests) {
    expect(comparable(await ask(first, ...request)), request.join(' ')).toEqual(
      comparable(await ask(oracle, ...request)),
    )
  }
  const counts = { vms: 59, assignments: 57, conflicts: 0 }
  for (const host of [first, oracle]) expect((await ask(host, 'GET', '/v1/stats')).body.cluster).toMatchObject(counts)
})

test('a token waits at the owner of a machine, even under a lazy rule', async () => {
  const { first, second, c } = await sharded({ copies: 2, regions: ['eu'], lazy: true })
  const third = await serve(c)
  let token = 'new'
  for (const [i, host] of [second, third, first, third, second].entries()) {
    const headers = () => ({ 'content-type': 'application/json', 'x-consistency-token': token })
    const read = await fetch(`${host.url}/v1/vms?prefix=vm59`, { headers: headers() })
    expect(await read.json()).toMatchObject({ vms: [i === 0 ? {} : { cpuCores: i }] })
    const body = JSON.stringify({ cpuCores: i + 1 })
    const written = await fetch(`${host.url}/v1/vms/vm59`, { method: 'PUT', headers: headers(), body })
    token = written.headers.get('x-consistency-token') ?? ''
    expect(token).toMatch(/^j1\./)
  }
})

test('conflicts and events of machines reach a node that does not store them', async () => {
  const { a, b, c, first } = await sharded({ copies: 2, regions: ['eu'] })
  const events: RecordEvent[] = []
  await new Promise((reset) => gatherCluster(a).watch({ event: (event) => events.push(event), reset }))
  await Promise.all([b.assignVm('vm1', 'host2'), c.assignVm('vm1', 'host3'), b.removeVm('vm2')])
  const conflict = { kind: 'assignment', id: 'vm1' }
  await expect
    .poll(async () => (await ask(first, 'GET', '/v1/conflicts')).body)
    .toMatchObject({ conflicts: [conflict] })
  await expect.poll(() => events).toContainEqual({ type: 'conflict', conflict: expect.objectContaining(conflict) })
  await expect.poll(() => events).toContainEqual({ type: 'vm', id: 'vm2', origin: 'remote' })
  expect(events.filter((event) => event.type === 'vm' && event.id === 'vm1' && !event.vm)).toEqual([])
})

test('no response looks complete while an owner is down', async () => {
  const { b, c, first } = await sharded({ copies: 1, regions: ['eu'] })
  const left = (await b.stats()).cluster.vms
  await c.stop()
  const incomplete = { nodes: ['c'] }
  for (const path of ['/v1/vms', '/v1/conflicts']) {
    expect(await ask(first, 'GET', path)).toMatchObject({
      status: 503,
      body: { code: 'PLACEMENT_NO_OWNER', incomplete },
    })
  }
  expect((await ask(first, 'POST', '/v1/inventory/compare', { vms })).status).toBe(503)
  expect((await ask(first, 'GET', '/v1/vms?partial=1')).body).toMatchObject({ vms: { length: left }, incomplete })
  expect((await ask(first, 'GET', '/v1/stats')).body).toMatchObject({ cluster: { vms: left }, incomplete })
  expect((await ask(first, 'GET', '/v1/nodes')).body).toMatchObject({ incomplete })
  let text = ''
  for await (const chunk of (await fetch(`${first.url}/v1/watch`)).body as AsyncIterable<Uint8Array>) {
    text += Buffer.from(chunk).toString()
    if (text.includes('event: incomplete')) break
  }
  expect(text).toMatch(
    /event: reset\ndata: \{\}\n(?:id: .*\n)?\nevent: incomplete\ndata: \{"shards":\d+,"nodes":\["c"\]\}/,
  )
})

test('a change of the rule can be planned, and an impossible one is refused', async () => {
  const { first } = await sharded({ copies: 2, regions: ['eu'] })
  const before = (await ask(first, 'GET', '/v1/placement')).body
  const plan = await ask(first, 'POST', '/v1/placement?dryRun=1', { kind: 'unplace' })
  expect(plan.body).toMatchObject({ moves: [{ regionsGained: ['us'] }], warnings: [expect.stringContaining('eu')] })
  const refused = await ask(first, 'POST', '/v1/placement', { kind: 'place', rule: { regions: ['moon'] } })
  expect(refused).toMatchObject({ status: 409, body: { code: 'PLACEMENT_INVALID' } })
  expect((await ask(first, 'GET', '/v1/placement')).body).toMatchObject({
    placement: { version: Object(before.placement).version },
  })
})

test('machines move to the region of their node, and the API still answers for all', async () => {
  const { a, b, first } = await sharded({ ownRegion: true })
  await ask(first, 'PUT', '/v1/nodes/host0', { region: 'us' })
  for (const node of ['host1', 'host2', 'host3']) await ask(first, 'PUT', `/v1/nodes/${node}`, { region: 'eu' })
  const stored = async () => await Promise.all([a, b].map(async (each) => (await each.stats()).cluster.vms))
  await expect.poll(stored).toEqual([15, 45])
  expect((await ask(first, 'GET', '/v1/vms?limit=1000')).body).toMatchObject({ vms: { length: vms.length } })
})
