/** Routing, access and the adaptation of HTTP, in workerd. */
import { createHash, randomBytes } from 'node:crypto'
import { defineSchema, text } from '@joinery/core'
import { SignJWT } from 'jose'
import { expect, test } from 'vitest'
import { startTenants } from './tenants.ts'

const schema = defineSchema({ body: text() })
const SET = { type: 'orset', value: ['milk'] }
const detailOf = async (response: Response) => [response.status, ((await response.json()) as { detail: string }).detail]

test('clients and requests share documents, which survive SIGKILL', async () => {
  const { workerd, call, client } = await startTenants()
  const [ann, ben] = [client('ann').open('note', schema), client('ben').open('note', schema)]
  await ann.ready
  ann.change((root) => root.body.insert(0, 'hello'))
  await expect.poll(() => ben.toJSON().body).toBe('hello')
  await workerd.restart()
  expect(await (await call('GET', 'acme/v1/docs/note')).json()).toMatchObject({ value: { body: 'hello' } })
  expect((await call('GET', 'other/v1/docs/note')).status).toBe(404)
})

test('only an authenticated request creates a tenant, and a tenant without keys stays closed', async () => {
  const { call, logged } = await startTenants()
  const statuses = (keys: string[]) =>
    Promise.all(keys.map(async (key) => (await call('GET', 'acme/v1/docs', undefined, { 'X-API-Key': key })).status))
  expect(await statuses(['', 'guess'])).toEqual([401, 401])
  expect((await call('POST', 'acme/admin/control', {}, { Authorization: 'Bearer guess' })).status).toBe(401)
  await expect.poll(() => logged('the server stopped')).toBeGreaterThan(0)
  expect(logged('created the tenant')).toBe(0)
  const first = await Promise.all([1, 2, 3, 4].map((id) => call('PUT', `acme/v1/docs/${id}`, SET)))
  expect(first.map(({ status }) => status)).toEqual([201, 201, 201, 201])
  await expect.poll(() => logged('created the tenant')).toBe(1)
  expect(await statuses(['', 'guess'])).toEqual([401, 401])
})

test('a token is valid only in the object of its tenant', async () => {
  const tokens = { secret: 's'.repeat(32), issuer: 'app', audience: 'sync' }
  const { call } = await startTenants({ acme: { tokens }, other: { tokens } })
  const token = await new SignJWT({ sub: 'ann', tenant: 'acme', iss: 'app', aud: 'sync' })
    .setProtectedHeader({ alg: 'HS256' })
    .setExpirationTime('1h')
    .sign(Buffer.from(tokens.secret))
  const headers = { 'X-API-Key': token }
  expect((await call('PUT', 'acme/v1/docs/a', SET, headers)).status).toBe(201)
  expect((await call('PUT', 'other/v1/docs/a', SET, headers)).status).toBe(403)
  expect((await call('PUT', 'other/v1/docs/a', SET, { ...headers, 'X-Tenant-ID': 'acme' })).status).toBe(403)
})

test('ids outside ASCII arrive unchanged', async () => {
  const { call } = await startTenants()
  const path = `${encodeURIComponent(' größe/日本')}/v1/docs/a`
  const created = await call('PUT', path, SET, { 'X-Node-ID': Buffer.from('à 端末').toString('latin1') })
  expect([created.status, created.headers.get('location')]).toEqual([201, `/sync/${path}`])
  expect(await (await call('GET', `${path}/ops`)).text()).toContain('"à 端末"')
})

test('a file is served from R2 with its length', async () => {
  const { call } = await startTenants()
  const bytes = randomBytes(2_500_000)
  const path = `acme/v1/docs/a/files/${createHash('sha256').update(bytes).digest('hex')}`
  await call('PUT', 'acme/v1/docs/a', SET)
  expect((await call('PUT', path, bytes, { 'Content-Type': 'application/octet-stream' })).status).toBe(200)
  const response = await call('GET', path)
  expect(response.headers.get('content-length')).toBe('2500000')
  expect(bytes.equals(Buffer.from(await response.arrayBuffer()))).toBe(true)
})

test('what is not available is refused with the reason', async () => {
  const { call, workerd } = await startTenants({
    audited: { audit: {} },
    weak: { adminKey: 'short' },
    typo: { limits: { foo: 1 } },
  })
  for (const path of ['acme/console', 'acme/metrics', 'acme/v1/docs/a/jsonld']) {
    expect(await detailOf(await call('GET', path))).toEqual([404, expect.stringContaining('on Cloudflare')])
  }
  expect(await detailOf(await call('GET', 'v1/docs'))).toEqual([404, expect.stringContaining('/sync/TENANT')])
  expect((await call('GET', `${'x'.repeat(129)}/v1/docs`)).status).toBe(400)
  expect((await fetch(`${workerd.url}/page`)).status).toBe(418)
  for (const tenant of ['audited', 'weak', 'typo']) expect((await call('GET', `${tenant}/v1/docs`)).status).toBe(503)
  await expect.poll(workerd.log).toMatch(/unknown option \W+audit[\s\S]*at least 32/)
})

test('a subclass of DurableObject has RPC and its own tables', async () => {
  const { call, workerd } = await startTenants({}, 'subclass-worker.ts')
  expect(await (await fetch(workerd.url)).json()).toBe(1)
  expect((await call('PUT', 'acme/v1/docs/a', SET)).status).toBe(201)
  expect(await (await fetch(workerd.url)).json()).toBe(2)
})

test('a response with an ETag forbids the compression that would weaken it', async () => {
  const { call } = await startTenants()
  const written = await call('PUT', 'acme/v1/docs/a', SET)
  const unchanged = await call('GET', 'acme/v1/docs/a', undefined, { 'If-None-Match': written.headers.get('etag')! })
  const responses = [written, await call('GET', 'acme/v1/docs/a'), unchanged, await call('GET', 'acme/v1/docs')]
  expect(responses.map(({ headers }) => headers.get('cache-control'))).toEqual([
    ...Array(3).fill('no-store, no-transform'),
    'no-store',
  ])
})

test('a gallery of 40 pictures is served without a refusal', async () => {
  const { call } = await startTenants()
  const picture = randomBytes(100_000)
  const path = `acme/v1/docs/a/files/${createHash('sha256').update(picture).digest('hex')}`
  await call('PUT', 'acme/v1/docs/a', SET)
  await call('PUT', path, picture, { 'Content-Type': 'application/octet-stream' })
  const view = async () => {
    const response = await call('GET', path)
    return [response.status, response.headers.get('cache-control'), (await response.arrayBuffer()).byteLength]
  }
  expect(await Promise.all(Array.from({ length: 40 }, view))).toEqual(
    Array(40).fill([200, 'private, no-cache, no-transform', 100_000]),
  )
})
