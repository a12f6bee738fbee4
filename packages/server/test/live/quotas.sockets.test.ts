import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { quotaAnswer } from '../../src/features/quotas/openapi.ts'
import { startServer } from './harness.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ title: lww<string>() })

const put = (at: PeopleServer, id: string, value: unknown = 1, who = 'backend') =>
  at.call(who, 'PUT', `docs/${id}`, { type: 'lww', value })

async function limited(settings: object, options = {}): Promise<PeopleServer> {
  const at = await startPeople(options)
  await at.sync.tenantLimits.set({ tenant: 'acme', settings })
  return at
}

describe('over HTTP', () => {
  test('documents beyond the limit are refused, until one is deleted or the limit is raised', async () => {
    const at = await limited({ documents: 2 })
    expect((await put(at, 'a')).status).toBe(201)
    expect((await put(at, 'b')).status).toBe(201)
    const refused = await put(at, 'c')
    expect(refused).toMatchObject({ status: 429, json: { code: 'QUOTA_EXCEEDED', 'violated-policies': ['documents'] } })
    expect(refused.headers.get('retry-after')).toBe('5')
    expect((await put(at, 'a', 2)).status).toBe(200)
    expect((await put(at, 'c', 1, 'other:backend')).status).toBe(201)
    expect((await at.call('backend', 'DELETE', 'docs/a')).status).toBe(200)
    expect((await put(at, 'c')).status).toBe(201)
    expect((await put(at, 'd')).status).toBe(429)
    await at.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 3 } })
    expect((await put(at, 'd')).status).toBe(201)
  })

  test('bytes beyond the limit are refused, and a refused write changes nothing', async () => {
    const at = await limited({ bytes: 5_000 })
    expect((await put(at, 'a', 'x'.repeat(3_000))).status).toBe(201)
    expect((await put(at, 'a', 'y'.repeat(3_000))).status).toBe(429)
    expect((await at.call('backend', 'GET', 'docs/a')).json.value).toBe('x'.repeat(3_000))
    expect((await put(at, 'a', 'small')).status).toBe(200)
    const { json } = await at.call('backend', 'GET', 'limits')
    expect(quotaAnswer.safeParse(json).error).toBeUndefined()
    expect(json.limits).toEqual({ bytes: 5_000 })
    expect(json.used).toMatchObject({ documents: 1, connections: 0 })
    expect(json.used.bytes).toBeGreaterThan(3_000)
    expect((await at.call('eve', 'GET', 'limits')).status).toBe(403)
  })

  test('answers say how many operations are left, and when to go on', async () => {
    const at = await limited({ operationsPerSecond: 1 })
    const first = await put(at, 'a')
    expect(first.headers.get('ratelimit-policy')).toBe('"operations";q=1;w=1')
    expect(first.headers.get('ratelimit')).toBe('"operations";a=0;w=1')
    const ops = Array.from({ length: 50 }, () => ({ set: 1 }))
    await expect
      .poll(async () => (await at.call('backend', 'POST', 'docs/a/ops', { type: 'lww', ops })).status)
      .toBe(200)
    const refused = await put(at, 'a')
    expect(refused).toMatchObject({ status: 429, json: { code: 'RATE_LIMITED' } })
    const retryAfter = Number(refused.headers.get('retry-after'))
    expect(retryAfter).toBeGreaterThan(30)
    expect(refused.headers.get('ratelimit')).toBe(`"operations";a=0;w=${retryAfter}`)
    await at.sync.tenantLimits.set({ tenant: 'acme', settings: { operationsPerSecond: null } })
    expect((await put(at, 'a')).headers.has('ratelimit')).toBe(false)
  })
})

test('operators set limits over HTTP, and nobody else', async () => {
  const { server, keys } = await startServer()
  const limits = async (settings: object, key = ''): Promise<Response> => {
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json', 'X-API-Key': key }
    return fetch(`${server.url}/v1/limits`, { method: 'PUT', headers, body: JSON.stringify(settings) })
  }
  // As long as there are no keys, everybody on this machine may do everything.
  expect((await limits({ documents: 5 })).status).toBe(200)
  const operator = await keys.create({ tenant: '', name: '', isOperator: true })
  const tenant = await keys.create({ tenant: 'acme', name: '' })
  const answer = await limits({ documents: 'default', connections: 2, bytes: null }, operator.key)
  expect(await answer.json()).toMatchObject({ tenant: 'acme', limits: { connections: 2 }, used: { documents: 0 } })
  expect((await limits({ connections: 3 }, tenant.key)).status).toBe(403)
  expect((await limits({ connections: 3 })).status).toBe(401)
  expect((await limits({ connections: -3 }, operator.key)).status).toBe(400)
})

test('what is set for all counts for tenants without limits of their own, also after a restart', async () => {
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const at = await startPeople({ store })
  const { tenantLimits } = at.sync
  await tenantLimits.set({ settings: { documents: 1, connections: 9 } })
  await tenantLimits.set({ tenant: 'acme', settings: { documents: 2 } })
  await tenantLimits.set({ tenant: 'free', settings: { documents: null } })
  await put(at, 'a')
  await put(at, 'b')
  await at.sync.close()
  await store.close()
  const again = await startPeople({ store: memoryStore({ medium }) })
  expect((await put(again, 'c')).status).toBe(429)
  expect((await put(again, 'a', 1, 'else:backend')).status).toBe(201)
  expect((await put(again, 'b', 1, 'else:backend')).status).toBe(429)
  for (const id of ['a', 'b']) expect((await put(again, id, 1, 'free:backend')).status).toBe(201)
  expect(await again.sync.tenantLimits.list()).toEqual([
    { settings: { documents: 1, connections: 9 } },
    { tenant: 'acme', settings: { documents: 2 } },
    { tenant: 'free', settings: { documents: null } },
  ])
  await again.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 'default' } })
  expect(await again.sync.tenantLimits.show('acme')).toMatchObject({ limits: { documents: 1, connections: 9 } })
  await expect(again.sync.tenantLimits.set({ settings: { bytes: -1 } })).rejects.toThrow(RangeError)
})

describe('in sessions', () => {
  test('edits wait while a limit is used up, the client says so, and they are stored once it is raised', async () => {
    const at = await limited({ documents: 0 })
    const doc = at.client('anna').open('plan', schema)
    await doc.ready
    doc.change((root) => root.title.set('Soup'))
    await expect.poll(() => doc.status.lastError?.code).toBe('CLIENT_QUOTA_EXCEEDED')
    expect(doc.status).toMatchObject({ connection: 'live', refused: 0, pending: 1 })
    expect(doc.toJSON()).toEqual({ title: 'Soup' })
    await at.sync.tenantLimits.set({ tenant: 'acme', settings: { documents: 1 } })
    await doc.saved()
    expect(doc.status).toMatchObject({ lastError: undefined, pending: 0 })
    expect((await at.call('backend', 'GET', 'docs/plan')).json.value).toEqual({ title: 'Soup' })
  })

  test('connections beyond the limit are refused, until another one ends', async () => {
    const at = await limited({ connections: 1 })
    const first = at.client('anna')
    await expect.poll(() => first.status.online).toBe(true)
    const second = at.client('ben')
    await expect.poll(() => second.status.lastError?.message).toContain('connections')
    await first.close()
    second.connectNow()
    await expect.poll(() => second.status.online).toBe(true)
  })

  test('a long wait for operations is reported, and ends when the limit is removed', async () => {
    const at = await limited({ operationsPerSecond: 0 })
    const doc = at.client('anna').open('plan', schema)
    await doc.ready
    doc.change((root) => root.title.set('Soup'))
    await expect.poll(() => doc.status.lastError?.code).toBe('CLIENT_QUOTA_EXCEEDED')
    await at.sync.tenantLimits.set({ tenant: 'acme', settings: { operationsPerSecond: null } })
    await doc.saved()
    expect(doc.status).toMatchObject({ lastError: undefined, pending: 0 })
  })

  test('changes count as operations', async () => {
    const at = await limited({ operationsPerSecond: 20 })
    const doc = at.client('anna').open('plan', schema)
    await doc.ready
    for (let i = 0; i < 100; i += 1) doc.change((root) => root.title.set(`${i}`))
    await doc.saved()
    // They came at once, so that the next ones have to wait.
    expect((await put(at, 'a')).status).toBe(429)
  })
})

describe('concurrent writes', () => {
  const ids = Array.from({ length: 20 }, (_, i) => `doc-${i}`)

  /** Starts a server whose commits are slow enough to overlap. */
  function limitedSlowly(settings: object): Promise<PeopleServer> {
    const store = memoryStore()
    const commit = store.commit.bind(store)
    store.commit = (write) => pace(100).then(() => commit(write))
    return limited(settings, { store })
  }

  test.each([{ documents: 3 }, { bytes: 10_000 }])('over HTTP stay within %j', async (settings) => {
    const at = await limitedSlowly(settings)
    const answers = await Promise.all(ids.map((id) => put(at, id, 'x'.repeat(3_000))))
    expect(answers.map(({ status }) => status).sort()).toEqual(ids.map((_, i) => (i < 3 ? 201 : 429)))
  })

  test('of a client stay within the limit', async () => {
    const at = await limitedSlowly({ documents: 3 })
    const client = at.client('ann')
    const docs = ids.map((id) => client.open(id, schema))
    await Promise.all(docs.map((doc) => doc.loaded))
    for (const doc of docs) doc.change(({ title }) => title.set('x'))
    const refused = () => docs.filter(({ status }) => status.lastError?.code === 'CLIENT_QUOTA_EXCEEDED')
    await expect.poll(() => refused().length).toBe(17)
    await expect.poll(async () => (await at.sync.tenantLimits.show('acme')).used.documents).toBe(3)
  })

  test('that fail leave their room to others', async () => {
    const at = await limited({ documents: 1 })
    expect((await at.call('backend', 'PUT', 'docs/a', { type: 'text', value: 1 })).status).toBeGreaterThanOrEqual(400)
    expect((await put(at, 'b')).status).toBe(201)
  })
})
