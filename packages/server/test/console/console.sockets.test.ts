/** Who may use the console of a server, and what it tells them. */
import type { ClientFrame } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { AuditEntry, AuditLog, KeyRecord, PolicyRequest } from '../../src/index.ts'
import { connectClient, startServer } from '../live/harness.ts'
import { hello, openRaw } from '../live/raw-client.ts'
import { type ConsoleServer, type ConsoleServerOptions, startConsole } from './console-server.ts'

async function started(options?: ConsoleServerOptions): Promise<ConsoleServer> {
  const at = await startConsole(options)
  onTestFinished(at.close)
  return at
}

/** Two tenants with the same ids of documents, and the keys of both and of an operator. */
async function twoTenants(options?: ConsoleServerOptions) {
  const at = await started(options)
  for (const tenant of ['acme', 'globex']) {
    const caller = { tenant, node: `${tenant}-server` }
    await at.service.put(caller, 'plan', { type: 'lww', value: `${tenant} plan` })
    await at.service.put(caller, `${tenant}-only`, { type: 'lww', value: 1 })
  }
  const key = async (tenant: string, more = {}) =>
    (await at.keys.create({ tenant, name: `${tenant} key`, ...more })).key
  return {
    at,
    operator: await key('', { isOperator: true }),
    acme: await key('acme'),
    globex: await key('globex'),
    key,
  }
}

const READS = [
  'viewer',
  'load?steps=90',
  'tenants',
  'documents',
  'document?id=plan',
  'history?id=plan',
  'connections',
  'rules',
]

test('without keys, it answers on this machine, and manages none', async () => {
  const at = await started()
  expect((await at.ask('GET', 'viewer')).json).toMatchObject({ managesKeys: false, keysRequired: false })
  expect((await at.ask('GET', 'load?steps=90')).json).toMatchObject({ stepMs: 10_000, points: [] })
  const created = await at.ask('POST', 'keys', { body: { tenant: 'acme', name: 'first' } })
  expect(created).toMatchObject({ status: 403, json: { code: 'PERMISSION_DENIED' } })
  expect(at.keys.required()).toBe(false)
})

test('refuses everybody but operators and unlimited keys', async () => {
  const { at, operator, acme, key } = await twoTenants()
  const limited = [
    await key('acme', { role: 'owner' }),
    await key('acme', { documents: ['*'] }),
    await key('acme', { node: 'kiosk' }),
  ]
  const revoked = await at.keys.create({ tenant: '', name: '', isOperator: true })
  await at.keys.revoke(revoked.id)
  for (const refused of [undefined, 'wrong', revoked.key, ...limited]) {
    for (const path of READS) expect((await at.ask('GET', path, { key: refused })).status).toBe(401)
  }
  expect((await at.ask('GET', 'viewer', { key: operator })).json).toMatchObject({ managesKeys: true })
  expect((await at.ask('GET', 'viewer', { key: acme })).json).toMatchObject({ tenant: 'acme', managesKeys: false })
})

test('the key of an operator opens no documents outside of the console', async () => {
  const { at, operator } = await twoTenants()
  for (const tenant of ['acme', 'globex']) {
    const headers = { 'X-API-Key': operator, 'X-Tenant-ID': tenant, 'X-Node-ID': 'n' }
    expect((await fetch(`${at.server.url}/v1/docs/plan`, { headers })).status).toBe(403)
  }
  // The key is stored with the empty tenant, which no client can be of.
  const headers = { 'X-API-Key': operator, 'X-Tenant-ID': '', 'X-Node-ID': 'n' }
  expect((await fetch(`${at.server.url}/v1/docs`, { headers })).status).toBe(400)
  const client = await openRaw(`${at.server.url.replace('http', 'ws')}/v1/sync`)
  client.send({ ...hello('n', ''), credential: operator } as ClientFrame)
  expect(await client.next('goodbye')).toMatchObject({ code: 'malformed' })
})

test('a tenant sees nothing of another one', async () => {
  const { at, operator, acme, globex } = await twoTenants()
  const wsUrl = at.server.url.replace('http', 'ws')
  for (const [tenant, credential] of [
    ['acme', acme],
    ['globex', globex],
  ] as const) {
    connectClient(`${wsUrl}/v1/sync`, `${tenant}-phone`, { tenant, credential })
  }
  await expect.poll(async () => (await at.ask('GET', 'connections', { key: operator })).json.total).toBe(2)
  for (const path of READS) {
    const { status, json } = await at.ask('GET', path, { key: acme })
    expect(status, path).toBe(200)
    expect(JSON.stringify(json), path).not.toContain('globex')
    const sign = path.includes('?') ? '&' : '?'
    if (['viewer', 'load?steps=90', 'tenants'].includes(path)) continue
    expect((await at.ask('GET', `${path}${sign}tenant=globex`, { key: acme })).status, path).toBe(403)
  }
  const [other] = (await at.ask('GET', 'connections?tenant=globex', { key: operator })).json.connections
  expect((await at.ask('DELETE', `connections?id=${other.id}`, { key: acme })).json).toEqual({ isClosed: false })
  expect((await at.ask('GET', 'keys?tenant=acme', { key: acme })).status).toBe(403)
  expect((await at.ask('GET', 'tenants?q=GLO', { key: operator })).json).toEqual({
    tenants: [{ name: 'globex', connections: 1, keys: 1, hasFailingWebhook: false }],
    hasMore: false,
  })
  expect((await at.ask('GET', 'tenants', { key: operator })).json.tenants).toHaveLength(2)
  expect((await at.ask('GET', 'document?id=plan&tenant=globex', { key: operator })).json.value).toBe('globex plan')
})

test('finds documents by a part of their id among thousands', async () => {
  const at = await started()
  const caller = { tenant: 'acme', node: 'n' }
  const ids = Array.from({ length: 1_200 }, (_, i) => `card/${String(i).padStart(4, '0')}`)
  await Promise.all(ids.map((id) => at.service.put(caller, id, { type: 'lww', value: 1 })))
  const find = async (query: string) => (await at.ask('GET', `documents?tenant=acme&${query}`)).json
  const all: string[] = []
  for (let cursor = ''; ;) {
    const page = await find(`q=7${cursor}`)
    expect(page.documents.length).toBeLessThanOrEqual(50)
    all.push(...page.documents.map(({ id }: { readonly id: string }) => id))
    if (page.cursor === undefined) break
    cursor = `&cursor=${encodeURIComponent(page.cursor)}`
  }
  expect(all).toEqual(ids.filter((id) => id.includes('7')))
  expect(await find('q=CARD/1199')).toMatchObject({ documents: [{ id: 'card/1199', version: 1 }], examined: 1_200 })
  expect(await find('q=none')).toEqual({ documents: [], examined: 1_200 })
})

test('shows the size of a document, its last change, earlier versions and history', async () => {
  const at = await started()
  const caller = { tenant: 'acme', node: 'phone', subject: 'user:ben' }
  await at.service.put(caller, 'plan', { type: 'lww', value: 'first' })
  const [before] = (await at.ask('GET', 'documents?tenant=acme')).json.documents
  await at.service.put(caller, 'plan', { type: 'lww', value: 'second'.repeat(100), message: 'Longer' })
  const { json: state } = await at.ask('GET', 'state?tenant=acme&id=plan')
  expect(state).toMatchObject({ version: 2, connections: 0, changed: { node: 'phone', who: 'user:ben' } })
  expect(state.bytes).toBeGreaterThan(before.bytes + 500)
  expect((await at.ask('GET', 'document?tenant=acme&id=plan&version=1')).json.value).toBe('first')
  const { json: history } = await at.ask('GET', 'history?tenant=acme&id=plan')
  expect(history.entries).toMatchObject([{ version: 2, who: 'user:ben', message: 'Longer' }, { version: 1 }])
  expect((await at.ask('GET', 'state?tenant=acme&id=none')).status).toBe(404)
  await at.service.remove(caller, 'plan')
  expect((await at.ask('GET', 'state?tenant=acme&id=plan')).status).toBe(404)
})

test('the policy of the application holds for the console, too', async () => {
  const policy = (asked: PolicyRequest) => asked.action !== 'read' || asked.document !== 'secret' || 'it is secret'
  const { at, operator } = await twoTenants({ policy })
  await at.service.put({ tenant: 'acme', node: 'n' }, 'secret', { type: 'lww', value: 'hidden' })
  const { json } = await at.ask('GET', 'documents?tenant=acme', { key: operator })
  expect(json.documents.map(({ id }: { readonly id: string }) => id)).toEqual(['acme-only', 'plan'])
  for (const path of ['state', 'document', 'history']) {
    const answer = await at.ask('GET', `${path}?tenant=acme&id=secret`, { key: operator })
    expect(answer).toMatchObject({ status: 403, json: { code: 'PERMISSION_DENIED' } })
  }
})

test('records who creates and revokes keys, and never shows a key again', async () => {
  const entries: AuditEntry[] = []
  const audit: AuditLog = {
    async record(entry) {
      entries.push(entry)
      return undefined
    },
  }
  const { at, operator } = await twoTenants({ audit })
  const { id: by } = at.keys.list('')[0] as KeyRecord
  entries.length = 0
  const { json: created } = await at.ask('POST', 'keys', { key: operator, body: { tenant: 'acme', name: 'new' } })
  expect(at.keys.isValid(created.key)).toBe(true)
  expect((await at.ask('DELETE', `keys?id=${created.id}`, { key: operator })).status).toBe(200)
  expect(at.keys.isValid(created.key)).toBe(false)
  expect(entries).toMatchObject([
    { event: 'key created', tenant: 'acme', by: { node: 'console', key: by } },
    { event: 'key revoked', tenant: 'acme', by: { node: 'console', key: by } },
  ])
  const { json: listed } = await at.ask('GET', 'keys?tenant=acme', { key: operator })
  expect(listed.keys.at(-1)).toMatchObject({ id: created.id, revokedAt: expect.any(String) })
  for (const shown of [JSON.stringify(listed), JSON.stringify(entries), at.logged.join()]) {
    expect(shown).not.toMatch(/jk_|hash/)
  }
  for (const body of [{ tenant: '', name: 'x' }, { tenant: 'acme', name: 'x', isOperator: true }, { tenant: 'acme' }]) {
    expect((await at.ask('POST', 'keys', { key: operator, body })).status).toBe(400)
  }
})

test('operators set the limits of a tenant, and block it', async () => {
  const { at, operator, acme } = await twoTenants()
  const wsUrl = `${at.server.url.replace('http', 'ws')}/v1/sync`
  connectClient(wsUrl, 'phone', { tenant: 'acme', credential: acme })
  const limits = (path: string, body?: object, key = operator) =>
    at.ask(body === undefined ? 'GET' : 'POST', `${path}?tenant=acme`, { key, ...(body && { body }) })
  await expect.poll(async () => (await limits('limits')).json.used.connections).toBe(1)
  expect((await limits('limits', { documents: 7 })).json).toMatchObject({ limits: { documents: 7 } })
  expect((await limits('limits', undefined, acme)).json).toMatchObject({ tenant: 'acme', used: { documents: 2 } })
  for (const [path, body] of [
    ['limits', { documents: 8 }],
    ['block', { isBlocked: true }],
  ] as const) {
    expect((await limits(path, body, acme)).status).toBe(403)
  }
  const headers = { 'X-API-Key': acme, 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n' }
  const statusOf = async () => (await fetch(`${at.server.url}/v1/docs`, { headers })).status
  expect(await statusOf()).toBe(200)
  await limits('limits', { connections: 9 })
  // Twice, as from two pages of the console.
  for (let i = 0; i < 2; i += 1) await limits('block', { isBlocked: true })
  expect(await statusOf()).toBe(429)
  await expect.poll(async () => (await at.ask('GET', 'connections', { key: operator })).json.total).toBe(0)
  expect((await limits('block', { isBlocked: false })).json.limits).toEqual({ documents: 7, connections: 9 })
  expect(await statusOf()).toBe(200)
})

test('ends the stream of events with the key of its reader', async () => {
  const { at, operator } = await twoTenants()
  const answer = await fetch(`${at.server.url}/console/api/events`, { headers: { 'X-API-Key': operator } })
  const [{ id }] = at.keys.list('') as [KeyRecord]
  const text = answer.text()
  await at.keys.revoke(id)
  expect(await text).toBe('event: reset\ndata: {}\n\nevent: end\ndata: {}\n\n')
})

test('serves its page under the policy of every console, and nothing where it is off', async () => {
  const at = await started()
  const page = await fetch(`${at.server.url}/console`)
  expect(page.url).toBe(`${at.server.url}/console/`)
  expect(page.headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self'")
  expect(await (await fetch(at.server.url)).text()).toContain('href="/console"')
  const { server } = await startServer()
  for (const path of ['/console', '/console/', '/console/api/viewer']) {
    expect((await fetch(server.url + path)).status).toBe(404)
  }
  expect(await (await fetch(server.url)).text()).not.toContain('/console')
})

test("a tenant's count of keys leaves out expired ones", async () => {
  const { at, operator, key } = await twoTenants()
  const expiry = Date.now() + 3_600_000
  await key('acme', { expiresAt: new Date(expiry).toISOString() })
  const count = async () => (await at.ask('GET', 'tenants?q=acme', { key: operator })).json.tenants[0].keys
  expect(await count()).toBe(2)
  const clock = vi.spyOn(Date, 'now').mockReturnValue(expiry)
  onTestFinished(() => clock.mockRestore())
  expect(await count()).toBe(1)
})
