import type { RunningHost } from '@joinery/http'
import { shardingErrors } from '@joinery/http'
import { memoryStore } from '@joinery/storage/memory'
import { StoreError } from '@joinery/sync'
import { expect, test } from 'vitest'
import { tokenErrors } from '../../http/src/tokens/errors.ts'
import { type Cluster, clusterErrors, clusterLimits, clusterRoster } from '../src/index.ts'
import { storeWith, testNetwork, until } from './clusters.ts'
import { ask, serve } from './hosts.ts'

async function alone(): Promise<{ readonly cluster: Cluster; readonly host: RunningHost }> {
  const cluster = await testNetwork().start({ nodeId: 'a', region: 'eu' })
  return { cluster, host: await serve(cluster) }
}

test('a node with a full disk rejects writes at once, and accepts them again when there is space', async () => {
  const store = memoryStore()
  const failure = new StoreError('STORE_FULL', 'the disk is full')
  let isKnown = false
  let isFull = false
  const filling = storeWith(store, {
    full: () => (isFull && isKnown ? failure : undefined),
    async commit(commit) {
      if (isFull) throw failure
      return await store.commit(commit)
    },
  })
  const host = await serve(await testNetwork().start({ nodeId: 'a', store: filling }))
  const put = async (id: string) => await ask(host, 'PUT', `/v1/vms/${id}`, { status: 'running' })
  expect((await put('1')).status).toBe(200)
  isFull = true
  const refused = {
    status: 503,
    body: { code: 'STORE_UNAVAILABLE', detail: expect.stringContaining('the disk is full') },
  }
  expect(await put('2'), 'found out by writing').toMatchObject(refused)
  isKnown = true
  expect(await put('3'), 'known before').toMatchObject(refused)
  expect(await ask(host, 'GET', '/readyz')).toMatchObject(refused)
  expect((await ask(host, 'GET', '/v1/vms/1')).status).toBe(200)
  isFull = false
  expect((await ask(host, 'GET', '/readyz')).status).toBe(200)
  expect((await put('3')).status).toBe(200)
})

test('a node reports that its store has to be reopened, without delaying requests', async () => {
  const store = memoryStore()
  const failure = new StoreError('STORE_IO', 'the log could not be flushed')
  let lose = (): void => {}
  const lost = new Promise<StoreError>((resolve) => {
    lose = () => resolve(failure)
  })
  let isBroken = false
  const breaking = storeWith(store, {
    lost,
    async commit(commit) {
      if (!isBroken) return await store.commit(commit)
      lose()
      throw failure
    },
  })
  const cluster = await testNetwork().start({ nodeId: 'a', store: breaking })
  const host = await serve(cluster)
  await cluster.updateVm('1', { status: 'stored' })
  expect((await ask(host, 'GET', '/readyz')).status).toBe(200)
  isBroken = true
  const refused = { status: 503, body: { code: 'STORE_UNAVAILABLE' } }
  expect(await ask(host, 'PUT', '/v1/vms/1', { status: 'never stored' })).toMatchObject(refused)
  expect(await ask(host, 'GET', '/readyz')).toMatchObject(refused)
  expect(await ask(host, 'GET', '/v1/vms/1'), 'nor is it shown').toMatchObject(refused)
  expect(cluster.status().node).toBe('a')
})

test('virtual machines are written, read, assigned, moved and removed', async () => {
  const { host } = await alone()
  const put = await ask(host, 'PUT', '/v1/vms/web%2F1', { status: 'running', metadata: { owner: 'shop' } })
  expect(put).toMatchObject({ status: 200, body: { id: 'web/1', status: 'running', metadata: { owner: 'shop' } } })
  expect((await ask(host, 'POST', '/v1/vms', { vms: [{ id: 'b' }, { id: 'c', status: 'off' }] })).body).toEqual({
    written: 2,
  })
  expect((await ask(host, 'PUT', '/v1/vms/b/assignment', { node: 'a' })).body).toMatchObject({
    nodeId: 'a',
    region: 'eu',
  })
  await ask(host, 'PUT', '/v1/nodes/z', { region: 'us' })
  expect((await ask(host, 'POST', '/v1/vms/b/migration', { from: 'a', to: 'z' })).body).toMatchObject({ region: 'us' })
  const page = (await ask(host, 'GET', '/v1/vms?limit=2')).body as { vms: { id: string }[]; next: string }
  expect([page.vms.map(({ id }) => id), page.next]).toEqual([['b', 'c'], 'c'])
  expect((await ask(host, 'GET', '/v1/vms?region=us')).body).toMatchObject({ vms: [{ id: 'b' }] })
  const explained = (await ask(host, 'GET', '/v1/vms/b/explain')).body as { writes: Record<string, unknown[]> }
  expect(explained.writes.nodeId).toMatchObject([{ value: 'z', by: 'a' }])
  expect((await ask(host, 'DELETE', '/v1/vms/b')).status).toBe(200)
  expect((await ask(host, 'GET', '/v1/vms/b')).status).toBe(404)
  expect((await ask(host, 'GET', '/v1/nodes')).body).toMatchObject({
    nodes: [
      { id: 'a', alive: true },
      { id: 'z', vmCount: 0 },
    ],
  })
})

test('several records of one virtual machine are merged like successive writes', async () => {
  const { host } = await alone()
  const vms = [
    { id: 'a', status: 'running', cpuCores: 4, metadata: { owner: 'shop', rack: 1 } },
    { id: 'a', status: 'stopped', metadata: { rack: null, tier: 2 } },
  ]
  expect((await ask(host, 'POST', '/v1/vms', { vms })).body).toEqual({ written: 1 })
  const joined = { status: 'stopped', cpuCores: 4, metadata: { owner: 'shop', tier: 2 } }
  expect((await ask(host, 'GET', '/v1/vms/a')).body).toMatchObject(joined)
  expect((await ask(host, 'POST', '/v1/inventory/compare', { vms })).body).toEqual({ same: 1, differences: [] })
})

test('an inventory is compared without being written', async () => {
  const { cluster, host } = await alone()
  await cluster.updateVm('a', { status: 'running', cpuCores: 2, metadata: { x: { p: 1, q: 2 } } })
  const { digest } = cluster.status().replication
  const vms = [{ id: 'a', status: 'off', cpuCores: 2, metadata: { x: { q: 2, p: 1 }, y: 1 } }, { id: 'b' }]
  expect((await ask(host, 'POST', '/v1/inventory/compare', { vms })).body).toEqual({
    same: 0,
    differences: [
      { id: 'a', field: 'status', theirs: 'off', ours: 'running' },
      { id: 'a', field: 'metadata.y', theirs: 1 },
      { id: 'b' },
    ],
  })
  expect(cluster.status().replication.digest).toBe(digest)
})

test('counters, credits and statistics', async () => {
  const { host } = await alone()
  expect((await ask(host, 'POST', '/v1/counters/starts', { by: 3 })).body).toEqual({ counter: 'starts', value: 3 })
  expect((await ask(host, 'GET', '/v1/counters')).body).toEqual({ counters: { starts: 3 } })
  expect((await ask(host, 'POST', '/v1/credits/gpu', { type: 'add', amount: 2 })).body).toEqual({
    resource: 'gpu',
    available: 2,
    held: 2,
  })
  expect((await ask(host, 'POST', '/v1/credits/gpu', { type: 'take', amount: 3 })).body.code).toBe(
    'CLUSTER_CREDITS_INSUFFICIENT',
  )
  expect((await ask(host, 'GET', '/v1/credits')).body).toEqual({
    credits: [{ resource: 'gpu', available: 2, held: 2 }],
  })
  expect((await ask(host, 'GET', '/v1/stats')).body).toMatchObject({
    node: 'a',
    cluster: { counters: 1, nodesAlive: 1 },
  })
  expect((await ask(host, 'GET', '/v1/conflicts')).body).toEqual({ conflicts: [] })
})

test.each([
  ['GET', '/v1/vms/none', undefined, 'CLUSTER_VM_UNKNOWN'],
  ['DELETE', '/v1/vms/none', undefined, 'CLUSTER_VM_UNKNOWN'],
  ['PUT', '/v1/vms/a', { status: 3 }, 'BODY_INVALID'],
  ['PUT', '/v1/vms/a', { status: '' }, 'CLUSTER_FIELD_INVALID'],
  ['PUT', '/v1/vms/a', { nodeId: 'b' }, 'BODY_INVALID'],
  ['PUT', `/v1/vms/${'x'.repeat(clusterLimits.idBytesMax + 1)}`, {}, 'ID_INVALID'],
  ['POST', '/v1/vms', { vms: [{ id: 'fine' }, { id: 'a\nb' }] }, 'ID_INVALID'],
  ['POST', '/v1/vms', { vms: [{ id: 'half \ud800' }] }, 'ID_INVALID'],
  ['PUT', '/v1/vms/a?ack=never', {}, 'BODY_INVALID'],
  ['GET', '/v1/vms?limit=0', undefined, 'BODY_INVALID'],
  ['GET', `/v1/vms?limit=${clusterLimits.pageSizeMax + 1}`, undefined, 'BODY_INVALID'],
  ['GET', '/v1/nodes/none', undefined, 'CLUSTER_NODE_UNKNOWN'],
  ['DELETE', '/v1/nodes/none', undefined, 'CLUSTER_NODE_UNKNOWN'],
  ['POST', '/v1/counters/c', { by: 0 }, 'CLUSTER_FIELD_INVALID'],
  ['POST', '/v1/credits/c', { type: 'take', amount: 1 }, 'CLUSTER_CREDITS_INSUFFICIENT'],
  ['POST', '/v1/credits/c', { type: 'transfer', amount: 1, to: 'nobody' }, 'CLUSTER_NODE_SILENT'],
  ['POST', '/v1/reclaim', {}, 'BODY_INVALID'],
  ['POST', '/v1/join', { address: 'nowhere' }, 'BODY_INVALID'],
  ['PATCH', '/v1/vms/a', {}, 'METHOD_NOT_ALLOWED'],
] as const)('%s %s %o is refused with %s and changes nothing', async (method, path, body, code) => {
  const { cluster, host } = await alone()
  const { digest } = cluster.status().replication
  const answer = await ask(host, method, path, body)
  expect([answer.status, answer.body.code]).toEqual([clusterErrors[code].status, code])
  expect(cluster.status().replication.digest).toBe(digest)
})

test('changes are sent to watching clients', async () => {
  const { cluster, host } = await alone()
  const gone = new AbortController()
  const response = await fetch(`${host.url}/v1/watch`, { signal: gone.signal })
  let text = ''
  const reading = (async () => {
    for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) text += Buffer.from(chunk)
  })().catch(() => {})
  await until(() => text.includes('event: reset'), 'it begins')
  await cluster.updateVm('vm-1', { status: 'running' })
  await until(() => /event: vm\ndata: \{"id":"vm-1","status":"running"/.test(text), 'the event of vm-1')
  await cluster.removeVm('vm-1')
  await until(() => text.includes('event: gone\ndata: {"kind":"vm","id":"vm-1"}'), 'it tells that vm-1 is gone')
  gone.abort()
  await reading
})

test('a replicated write waits for another node, and fails if there is none', async () => {
  const network = testNetwork()
  const [a, b] = [await network.start({ nodeId: 'a' }), await network.start({ nodeId: 'b' })]
  const host = await serve(a)
  b.join(a.status().address)
  await until(() => a.getNode('b') !== undefined, 'they met')
  expect((await ask(host, 'PUT', '/v1/vms/vm-1?ack=replicated', { status: 'running' })).status).toBe(200)
  await until(() => b.getVm('vm-1') !== undefined, 'b shows it')
  await b.stop()
  const alone = await ask(host, 'PUT', '/v1/vms/vm-2?ack=replicated', { status: 'running' })
  expect([alone.status, alone.body.stored, a.getVm('vm-2')?.status]).toEqual([503, true, 'running'])
})

test('the description contains every endpoint and every error', async () => {
  const { host } = await alone()
  const { body } = await ask(host, 'GET', '/openapi.json')
  const paths = body.paths as Record<string, Record<string, { responses: Record<string, { description: string }> }>>
  expect(Object.keys(paths)).toEqual(
    expect.arrayContaining(['/v1/vms', '/v1/vms/{vm}', '/v1/vms/{vm}/assignment', '/v1/nodes/{node}', '/v1/watch']),
  )
  const named = new Map<string, number>()
  for (const methods of Object.values(paths)) {
    for (const { responses } of Object.values(methods)) {
      for (const [status, { description }] of Object.entries(responses)) {
        for (const [, code = ''] of description.matchAll(/`([A-Z_]+)`/g)) named.set(code, Number(status))
      }
    }
  }
  expect(named.size).toBeGreaterThan(15)
  const errors = { ...clusterErrors, ...shardingErrors, ...tokenErrors }
  for (const [code, status] of named) expect(errors[code as 'INTERNAL'].status, code).toBe(status)
})

test('once there are keys, every request needs one', async () => {
  const cluster = await testNetwork().start({ nodeId: 'a' })
  const host = await serve(cluster, 'k')
  expect((await ask(host, 'GET', '/v1/vms')).body.code).toBe('UNAUTHENTICATED')
  expect((await fetch(`${host.url}/v1/vms`, { headers: { 'x-api-key': 'k' } })).status).toBe(200)
})

test('a consistency token carries an assignment, its machine and earlier writes to another node', async () => {
  const network = testNetwork()
  const [a, b] = [await network.start({ nodeId: 'a' }), await network.start({ nodeId: 'b' })]
  const [first, second] = [await serve(a), await serve(b)]
  b.join(a.status().address)
  await clusterRoster(b)?.caughtUp(60_000)
  a.isolate(true)
  let token = 'new'
  const send = async (url: string, { body = '', timeout = '30000' } = {}) => {
    const headers = {
      'content-type': 'application/json',
      'x-consistency-token': token,
      'x-consistency-timeout-ms': timeout,
    }
    const response = await fetch(url, { headers, ...(body !== '' && { method: 'PUT', body }) })
    token = response.headers.get('x-consistency-token') ?? token
    return await response.json()
  }
  await a.updateVm('web', { status: 'running' })
  await send(`${first.url}/v1/vms/db`, { body: '{"status":"stopped"}' })
  await send(`${first.url}/v1/vms/web/assignment`, { body: '{"node":"a"}' })
  const refused = await send(`${second.url}/v1/vms/other`, { body: '{"status":"x"}', timeout: '0' })
  expect(refused).toMatchObject({ status: 503, code: 'TOKEN_TIMEOUT' })
  expect(await send(`${second.url}/v1/vms`, { timeout: '30001' })).toMatchObject({ status: 400 })
  const waiting = send(`${second.url}/v1/vms`)
  a.isolate(false)
  expect(await waiting).toMatchObject({ vms: [{ id: 'db' }, { status: 'running', nodeId: 'a', region: 'region-a' }] })
  token = token.slice(0, -2)
  expect(await send(`${second.url}/v1/vms`)).toMatchObject({ status: 400, code: 'TOKEN_INVALID' })
  const { body } = await ask(first, 'GET', '/openapi.json')
  expect(body).toHaveProperty(['paths', '/v1/vms', 'get', 'responses', '200', 'headers', 'X-Consistency-Token'])
})

test('a field of a machine or resource can be named __proto__', async () => {
  const { host } = await alone()
  const text = '{"__proto__":{"a":1}}'
  const metadata: unknown = JSON.parse(text)
  expect(JSON.stringify((await ask(host, 'PUT', '/v1/vms/m', { metadata })).body)).toContain(text)
  expect(JSON.stringify((await ask(host, 'PUT', '/v1/resources/r', metadata)).body)).toContain(text)
  expect((await ask(host, 'PUT', '/v1/vms/m', { metadata: [] })).body.code).toBe('BODY_INVALID')
})

test('credits that are added with one idempotency key are added once, also through another API on the store', async () => {
  const { cluster, host } = await alone()
  const add = async ({ url }: RunningHost) => {
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': 'order 17' }
    const answer = await fetch(`${url}/v1/credits/gpu`, { method: 'POST', headers, body: '{"type":"add","amount":8}' })
    return answer.json()
  }
  const answers = [...(await Promise.all([add(host), add(host)])), await add(await serve(cluster))]
  expect(answers).toMatchObject(Array(3).fill({ available: 8 }))
  expect(await cluster.credits()).toMatchObject([{ available: 8 }])
})
