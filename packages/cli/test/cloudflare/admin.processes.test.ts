// Release test: restarts workerd many times.
/** The commands against a Durable Object in workerd, and moves between it and `joinery serve`. */
import { createHash, createHmac } from 'node:crypto'
import { existsSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, text } from '@joinery/core'
import { adminLimits } from '@joinery/server/internal'
import { unfinishedValue } from '@joinery/sync'
import { startWorkerd } from '@joinery/test-servers'
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { objectUrl } from '../../src/admin/cloudflare/object-url.ts'
import { openObject } from '../../src/admin/cloudflare/open-object.ts'
import { withStore } from '../data-helpers.ts'
import { joineryHere, serve, temporaryDirectory } from '../joinery.ts'

vi.setConfig({ testTimeout: 240_000 })
const PATIENT = { timeout: 60_000 }
const IS_SOAK = process.env.JOINERY_SOAK !== undefined
const MiB = 1_048_576
const secrets = { JOINERY_ADMIN_KEY: 'an-admin-key-for-the-tests-0123456789' }
const workerd = await startWorkerd({
  entry: new URL('worker.child.ts', import.meta.url),
  objects: { TENANTS: 'Tenant' },
  buckets: ['FILES'],
  bindings: secrets,
})
afterAll(() => workerd.stop())
afterEach(() => void vi.restoreAllMocks())

const urlOf = (tenant: string) => `${workerd.url}/sync/${encodeURIComponent(tenant)}`
const newFile = () => join(temporaryDirectory(), 'backup.jsonl')
const newStore = () => `sqlite:${join(temporaryDirectory(), 'joinery.sqlite')}`
const attempt = (store: string, ...args: string[]) => joineryHere([...args, '--store', store], secrets)
const failure = (code: number, words: string) => ({ code, stderr: expect.stringContaining(words) })

async function run(store: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await attempt(store, ...args)
  expect(code, stderr).toBe(0)
  return stdout.trim()
}

async function backUp(store: string, ...flags: string[]): Promise<string> {
  const file = newFile()
  await run(store, 'backup', file, ...flags)
  return file
}

function api(tenant: string, url = urlOf(tenant), key = secrets.JOINERY_ADMIN_KEY) {
  const headers = { 'X-Tenant-ID': tenant, 'X-Node-ID': 'test', 'X-API-Key': key, 'Content-Type': 'application/json' }
  const send = async (method: string, path: string, body?: object | string) => {
    const sent = typeof body === 'object' ? JSON.stringify(body) : (body ?? null)
    const response = await fetch(`${url}/v1${path}`, { method, headers, body: sent })
    return { status: response.status, text: await response.text() }
  }
  return {
    status: async (path: string) => (await send('GET', path)).status,
    async ok(...args: Parameters<typeof send>) {
      const response = await send(...args)
      expect(response.status, `${args[1]} ${response.text.slice(0, 500)}`).toBeLessThan(300)
      return response.text
    },
  }
}

const PICTURE = 'picture '.repeat(150_000)
const PICTURE_PATH = `/docs/plan/files/${createHash('sha256').update(PICTURE).digest('hex')}`

async function populate({ ok }: ReturnType<typeof api>): Promise<void> {
  for (const value of [1, 2]) await ok('PUT', '/docs/plan', { type: 'lww', value })
  await ok('POST', '/docs/plan/versions', { name: 'Approved' })
  await ok('PUT', '/docs/plan/access/user:ann', { role: 'owner' })
  await ok('POST', '/docs/plan/invitations', { role: 'writer' })
  await ok('PUT', '/access/rules', { documents: 'plan*', who: 'user:ben', role: 'reader' })
  await ok('PUT', PICTURE_PATH, PICTURE)
}

async function stateOf({ ok }: ReturnType<typeof api>): Promise<unknown[]> {
  expect((await ok('GET', PICTURE_PATH)) === PICTURE).toBe(true)
  const ofPlan = ['', '/history', '/versions', '/access', '/invitations'].map((path) => `/docs/plan${path}`)
  const paths = [...ofPlan, '/access/rules', '/lists?prefix=plan']
  return Promise.all(paths.map(async (path) => ({ ...JSON.parse(await ok('GET', path)), storeId: 'differs' })))
}

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Backs up a store whose documents have changes of the given sizes, with meaningless content. */
async function backupOfSizes(tenant: string, documents: readonly (readonly number[])[]): Promise<string> {
  const url = newStore()
  await withStore(url, async (store) => {
    for (const [index, sizes] of documents.entries()) {
      const entries = sizes.map((size) => ({ change: new Uint8Array(size).fill(97 + (index % 26)), attributes: '{}' }))
      const key = { tenant, id: `doc-${index}` }
      await store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation: 'a', attributes: '{}', entries })
    }
  })
  return backUp(url)
}

/** Runs a command, kills workerd after the first request with `call`, and restarts it. */
async function crashAfter(call: string, url: string, ...args: string[]): Promise<void> {
  const realFetch = fetch
  const cut = vi.spyOn(globalThis, 'fetch').mockImplementation(async (to, init) => {
    const response = await realFetch(to, init)
    if ((init!.body as Buffer).includes(call)) await workerd.kill()
    return response
  })
  expect(await attempt(url, ...args)).toMatchObject(failure(1, 'run the same command again'))
  cut.mockRestore()
  await workerd.restart()
}

const deletion = (tenant: string) => [urlOf(tenant), 'delete-tenant', '--confirm', tenant] as const

function tokenOf(tenant: string, sub: string): string {
  const parts = [
    { alg: 'HS256' },
    { sub, tenant, iss: 'app', aud: 'sync', exp: Math.floor(Date.now() / 1_000) + 3_000 },
  ]
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${signed}.${createHmac('sha256', `tokens-${secrets.JOINERY_ADMIN_KEY}`).update(signed).digest('base64url')}`
}

test('keys, limits, compaction, verification and export', async () => {
  const [url, admin] = [urlOf('daily'), api('daily')]
  const { id, key } = JSON.parse(await run(url, 'keys', 'create', '--tenant', 'daily', '--json'))
  await populate(api('daily', url, key))
  await run(url, 'keys', 'revoke', id)
  expect(await run(`${url}/`, 'keys', 'list')).toContain('revoked')
  expect(await api('daily', url, key).status('/docs')).toBe(401)
  await run(url, 'limits', 'set', 'daily', '--documents', '1')
  expect(await run(url, 'limits', 'show', 'daily')).toContain('documents\t1\tof 1')
  expect(await run(url, 'compact', '--keep', '0')).toBe('1 of 1 documents compacted')
  expect(await run(url, 'verify')).toContain('1 files are intact')
  expect(await run(url, 'export', '--no-files')).toContain('"value":2')
  expect(await admin.status('/docs/plan')).toBe(200)
  const variables = { JOINERY_API_KEY: secrets.JOINERY_ADMIN_KEY }
  expect((await joineryHere(['docs', 'ls', '--url', url, '--tenant', 'daily'], variables)).stdout).toContain('plan')
})

test('mistakes are refused with a reason', async () => {
  const [url, file] = [urlOf('un/used ü'), newFile()]
  expect(await attempt(url, 'backup', file)).toMatchObject(failure(1, 'has no data'))
  expect(existsSync(file)).toBe(false)
  expect(await attempt(url, 'keys', 'create', '--tenant', 'other')).toMatchObject(failure(2, 'names the tenant'))
  expect(await attempt(url, 'keys', 'create', '--operator')).toMatchObject(failure(2, 'no operator keys'))
  expect(await attempt(url, 'verify', '--repair')).toMatchObject(failure(2, 'not available'))
  expect(await attempt(url, 'backup', file, '--files', 'folder:x')).toMatchObject(failure(2, 'Omit --files'))
  expect(await attempt(url, 'import', file)).toMatchObject(failure(2, 'not an HTTP URL'))
  expect(await attempt(url, 'restore', file, '--tenant', 'other')).toMatchObject(failure(2, 'cannot rename'))
  expect(await attempt(`${workerd.url}/sync`, 'keys', 'list')).toMatchObject(failure(2, '/sync/TENANT'))
  const list = ['keys', 'list', '--store', url]
  expect(await joineryHere(list)).toMatchObject(failure(2, 'is not set'))
  expect(await joineryHere(list, { JOINERY_ADMIN_KEY: 'wrong' })).toMatchObject(failure(2, 'not valid'))
  const moved = await listen((_, response) => response.writeHead(307, { location: `${url}/admin/calls` }).end())
  expect(await attempt(`${moved}/sync/a`, 'keys', 'list')).toMatchObject(failure(2, 'status 307'))
  expect(() => objectUrl('http://worker.invalid/sync/a', secrets)).toThrow('plain HTTP')
})

test('tenants move to objects and back, with their webhooks and a device that edits offline', async () => {
  const events: string[] = []
  const receiver = await listen(async (request, response) => {
    events.push(JSON.parse(Buffer.concat(await request.toArray()).toString()).data.document)
    response.end()
  })
  const [first, last] = [newStore(), newStore()]
  const key = await run(first, 'keys', 'create', '--tenant', 'acme')
  const otherKey = await run(first, 'keys', 'create', '--tenant', 'no-bucket')
  const origin = await serve(['--store', first, '--private-webhooks'])
  await populate(api('no-bucket', origin.url, otherKey))
  await populate(api('acme', origin.url, key))
  await api('acme', origin.url, key).ok('POST', '/webhooks', { url: receiver })
  const state = await stateOf(api('acme', origin.url, key))
  let current = origin.url
  const device = createClient({
    ...{ url: current, tenant: 'acme', nodeId: 'phone', auth: key, limits: { connectRetryMsMax: 500 } },
    openSocket: () => openSocket(`${current.replace('http', 'ws')}/v1/sync`),
  })
  onTestFinished(() => device.close())
  const notes = device.open('notes', defineSchema({ body: text() }))
  await notes.loaded
  const type = (word: string) => notes.change(({ body }) => body.insert(body.length, word))
  const arriveAt = async (url: string, body: string) => {
    current = url
    const moved = api('acme', url, key)
    await expect.poll(() => moved.ok('GET', '/docs/notes'), PATIENT).toContain(`"${body}"`)
    expect(await stateOf(moved)).toEqual(state)
    await moved.ok('PUT', `/docs/${body}`, { type: 'lww', value: 1 })
    await expect.poll(() => events, PATIENT).toContain(body)
  }
  type('a')
  await notes.saved()

  const all = await backUp(first, '--webhooks')
  const offline = await listen((_, response) => response.writeHead(503).end())
  current = offline
  await origin.stop()
  type('b')
  await run(urlOf('acme'), 'restore', all, '--webhooks')
  await arriveAt(urlOf('acme'), 'ab')
  expect(await run(urlOf('acme'), 'export', '--no-files')).not.toContain('no-bucket')
  expect(await attempt(urlOf('acme'), 'restore', all)).toMatchObject(failure(4, 'joinery delete-tenant'))
  expect(await attempt(urlOf('absent'), 'restore', all)).toMatchObject(failure(1, 'no data for tenant'))
  expect(await attempt(urlOf('no-bucket'), 'restore', all)).toMatchObject(failure(2, 'no bucket'))
  await run(urlOf('no-bucket'), 'restore', all, '--no-files')

  const backups = [await backUp(urlOf('no-bucket')), await backUp(urlOf('acme'), '--webhooks')]
  type('c')
  await notes.saved()
  current = offline
  await workerd.restart()
  type('d')
  await run(last, 'restore', ...backups, '--webhooks', '--as-of-backup')
  const destination = await serve(['--store', last, '--private-webhooks'])
  await arriveAt(destination.url, 'abcd')
  expect(await api('no-bucket', destination.url, otherKey).status('/docs/plan')).toBe(200)
  expect(events).not.toContain('plan')
})

test('the backup of an object without keys does not open a server to everyone', async () => {
  await api('keyless').ok('PUT', '/docs/plan', { type: 'lww', value: 1 })
  const store = newStore()
  await run(store, 'restore', await backUp(urlOf('keyless')))
  expect(await run(store, 'keys', 'list')).toContain('revoked')
})

test('an interrupted restore is not served, and the same command completes it', async () => {
  const [url, file] = [urlOf('cut'), await backupOfSizes('cut', [[3 * MiB], [3 * MiB], [10]])]
  await crashAfter('importDocument', url, 'restore', file)
  expect(await api('cut').status('/docs')).toBe(503)
  expect(await attempt(url, 'backup', newFile())).toMatchObject(failure(1, 'STORE_UNFINISHED'))
  expect(await attempt(url, 'restore', await backupOfSizes('cut', [[1]]))).toMatchObject(failure(4, 'another source'))
  expect(await attempt(url, 'restore', file)).toMatchObject(failure(0, 'Continued'))
  expect(await api('cut').status('/limits')).toBe(200)
})

test('only the latest restore writes, and not after a client has', async () => {
  const open = async (options = {}) => (await openObject(objectUrl(urlOf('raced'), secrets)!, options)).store
  const [reader, earlier, later] = [await open(), await open({ run: 'a' }), await open({ run: 'b' })]
  await expect(reader.setValue('a', 'b')).rejects.toThrow('not available')
  await expect(earlier.setValue(unfinishedValue, 'file')).rejects.toThrow('another restore')
  await api('raced').ok('PUT', '/docs/plan', { type: 'lww', value: 1 })
  await expect(later.setValue(unfinishedValue, 'file')).rejects.toThrow('not empty')
  await expect(later.setValue('a', 'b')).rejects.toThrow('not being restored')
  expect(await api('raced').status('/docs/plan')).toBe(200)
})

test('large documents and long logs arrive unchanged', async () => {
  const times = <T>(length: number, each: T) => Array.from({ length }, () => each)
  const large = IS_SOAK ? [...times(6, times(3, 10.5 * MiB)), times(100_000, 30), ...times(5_000, [100])] : []
  const file = await backupOfSizes('large', [times(6, MiB), times(250, 10), ...large])
  const hashes = (output: string) => output.split('\n').filter((line) => line.includes('doc-'))
  const restored = hashes(await run(urlOf('large'), 'restore', file, '--hashes', '--allow-oversized'))
  expect(restored).toHaveLength(2 + large.length)
  expect(hashes(await run(urlOf('large'), 'backup', newFile(), '--hashes'))).toEqual(restored)
}, 1_200_000)

test('a document beyond the limit is refused before anything is written', async () => {
  const file = await backupOfSizes('huge', [[1], [16 * MiB, 16 * MiB]])
  expect(await attempt(urlOf('huge'), 'restore', file)).toMatchObject(failure(2, '"doc-1"'))
  expect(await api('huge').status('/docs/doc-0')).toBe(404)
})

test('a restore names the documents that the Worker could not serve', async () => {
  const [url, file] = [urlOf('small'), await backupOfSizes('small', [[1.5 * MiB], [1.5 * MiB, 1], [2 * MiB]])]
  const refused = await attempt(url, 'restore', file)
  expect(refused).toMatchObject(failure(2, 'joinery compact'))
  expect(refused.stderr.match(/doc-\d/g)).toEqual(['doc-1', 'doc-2'])
  expect(await api('small').status('/docs/doc-0')).toBe(404)
  expect(await attempt(url, 'restore', file, '--allow-oversized')).toMatchObject(failure(0, '"doc-1"'))
})

test('a confirmed deletion removes the tenant and nothing else', async () => {
  const url = urlOf('gone')
  const contents = async () => (await (await fetch(`${url}/v1/contents`)).json()) as { files: string[] }
  const folder = createHash('sha256').update('gone').digest('hex')
  expect(await attempt(...deletion('gone'))).toMatchObject(failure(1, 'has no data'))
  for (const tenant of ['gone', 'gone2']) await populate(api(tenant))
  const key = await run(url, 'keys', 'create', '--tenant', 'gone')
  expect(await attempt(url, 'delete-tenant')).toMatchObject(failure(2, '--confirm'))
  expect(await attempt(url, 'delete-tenant', '--confirm', 'gone2')).toMatchObject(failure(2, 'names the tenant'))
  const command = ['delete-tenant', '--confirm', 'gone']
  expect(await attempt(newStore(), ...command)).toMatchObject(failure(2, 'on Cloudflare'))
  const withApiKey = await joineryHere([...command, '--store', url], { JOINERY_ADMIN_KEY: key })
  expect(withApiKey).toMatchObject(failure(2, 'not valid'))
  await stateOf(api('gone'))
  expect((await contents()).files.join()).toContain(folder)

  await run(...deletion('gone'))
  expect(await api('gone').status('/docs')).toBe(503)
  expect(await attempt(url, 'keys', 'list')).toMatchObject(failure(1, 'was deleted'))
  expect(await contents()).toMatchObject({ tables: ['application', 'joinery_deletion'], alarm: null })
  expect((await contents()).files.join()).not.toContain(folder)
  await stateOf(api('gone2'))
  await run(...deletion('gone'), '--reopen')
  expect(await contents()).toMatchObject({ tables: ['application'] })
  expect(await api('gone').status('/docs/plan')).toBe(404)
  expect(await api('gone', url, key).status('/docs')).toBe(401)
})

test('an interrupted deletion is not served, and an interrupted restore can be abandoned', async () => {
  // Each of these changes takes a part, and one step of a deletion removes at most 64.
  const [url, file] = [urlOf('half'), await backupOfSizes('half', [Array.from({ length: 70 }, () => 17_000)])]
  await crashAfter('importDocument', url, 'restore', await backupOfSizes('half', [[1]]))
  await run(...deletion('half'))
  await run(url, 'restore', file)
  await crashAfter('deleteStep', ...deletion('half'), '--reopen')
  expect(await api('half').status('/limits')).toBe(503)
  expect(await attempt(url, 'restore', file)).toMatchObject(failure(1, 'delete-tenant again'))
  await run(...deletion('half'))
  await crashAfter('begin', url, 'restore', file)
  expect(await api('half').status('/limits')).toBe(503)
  await run(url, 'restore', file)
  expect(await api('half').status('/limits')).toBe(200)
})

test('a tenant goes back to a backup while clients with tokens reconnect', async () => {
  const [url, admin] = [urlOf('back'), api('back')]
  const headers = { Authorization: `Bearer ${tokenOf('back', 'eve')}`, 'X-Node-ID': 'eve' }
  const withoutRole = async () => (await fetch(`${url}/v1/docs/plan`, { headers })).status
  await populate(admin)
  await admin.ok('PUT', '/access/rules', { documents: 'notes*', who: 'user:ann', role: 'writer' })
  const connect = vi.fn(() => openSocket(`${url.replace('http', 'ws')}/v1/sync`))
  const auth = () => tokenOf('back', 'ann')
  const device = createClient({
    url,
    tenant: 'back',
    nodeId: 'phone',
    auth,
    openSocket: connect,
    limits: { connectRetryMsMax: 100 },
  })
  onTestFinished(() => device.close())
  const notes = device.open('notes', defineSchema({ body: text() }))
  await notes.loaded
  notes.change(({ body }) => body.append('a'))
  await notes.saved()
  const [state, file] = [await stateOf(admin), await backUp(url)]
  await admin.ok('PUT', '/docs/plan', { type: 'lww', value: 'mistake' })

  await run(...deletion('back'))
  notes.change(({ body }) => body.append('b'))
  await workerd.restart()
  connect.mockClear()
  await expect.poll(() => connect.mock.calls.length, PATIENT).toBeGreaterThan(1)
  const statuses = new Set([await withoutRole()])
  const realFetch = fetch
  const between = vi.spyOn(globalThis, 'fetch').mockImplementation(async (to, init) => {
    if (init?.method === 'POST') statuses.add(await withoutRole())
    return realFetch(to, init)
  })
  await run(url, 'restore', file, '--as-of-backup')
  between.mockRestore()
  expect([...statuses.add(await withoutRole())]).toEqual([503, 403])
  expect(await stateOf(admin)).toEqual(state)
  await expect.poll(() => admin.ok('GET', '/docs/notes'), PATIENT).toContain('"ab"')
})

test('the backup of a full tenant can be restored', async () => {
  const { ok } = api('full')
  // The limit is checked once per request, so some of these must follow the request with the large document.
  for (let i = 0; i <= adminLimits.batchCallsMax; i += 1) await ok('PUT', `/docs/small-${i}`, { type: 'lww', value: i })
  const value = createHash('shake128', { outputLength: 600_000 }).digest('base64')
  await ok('PUT', '/docs/large', { type: 'lww', value })
  const file = await backUp(urlOf('full'))
  await run(...deletion('full'))
  await run(urlOf('full'), 'restore', file)
  expect(JSON.parse(await ok('GET', '/docs/small-9')).value).toBe(9)
  await ok('DELETE', '/docs/large')
  await ok('PUT', '/docs/new', { type: 'lww', value: 1 })
})
