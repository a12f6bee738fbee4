/** The HTTP API: statuses, errors, streams, keys, and its description. */
import { randomBytes } from 'node:crypto'
import { Writable } from 'node:stream'
import type { KeyCheck, RunningHost } from '@joinery/http'
import { type Logger, pino } from 'pino'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { type Catalog, catalogMetrics, catalogTokens, type ServeCatalogOptions, serveCatalog } from '../src/index.ts'
import { catalogInstruments } from '../src/metrics/instruments.ts'
import { catalog, everyDelta, scheduler, until, wired } from './catalogs.ts'

const hosts: RunningHost[] = []
afterEach(async () => {
  await Promise.all(hosts.splice(0).map((host) => host.close()))
})

const open: KeyCheck = { required: () => false, isValid: () => false }

function silent(): Logger {
  return pino({ level: 'silent' }, new Writable({ write: (_c, _e, done) => done() }))
}

async function served(options: Partial<ServeCatalogOptions> = {}): Promise<{ url: string; node: Catalog }> {
  const node = options.catalog ?? (await catalog('a'))
  const host = await serveCatalog({
    catalog: node,
    address: '127.0.0.1:0',
    keys: open,
    logger: silent(),
    metrics: catalogMetrics(() => node.status()),
    random: (count) => randomBytes(count),
    now: () => performance.now(),
    scheduler,
    version: '0.0.0-test',
    ...options,
  })
  hosts.push(host)
  return { url: host.url, node }
}

interface Answer {
  readonly status: number
  readonly type: string | null
  readonly body: Record<string, unknown>
}

async function ask(
  url: string,
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<Answer> {
  const response = await fetch(url + path, {
    method,
    headers: { ...(body !== undefined && { 'content-type': 'application/json' }), ...headers },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  })
  return {
    status: response.status,
    type: response.headers.get('content-type'),
    body: (await response.json()) as Answer['body'],
  }
}

describe('entries', () => {
  test.each(['snapshots', 'images'])('%s are added, joined, updated, read and removed', async (kind) => {
    const { url } = await served()
    expect(await ask(url, 'POST', `/${kind}/add/a%2Fb`, { x: 1 })).toMatchObject({
      status: 201,
      body: { type: kind, id: 'a/b', created: true },
    })
    expect((await ask(url, 'POST', `/${kind}/add/a%2Fb`, { y: 2 })).status).toBe(200)
    expect((await ask(url, 'PUT', `/${kind}/metadata/a%2Fb`, { x: 3 })).status).toBe(200)
    expect((await ask(url, 'GET', `/${kind}/a%2Fb`)).body).toEqual({ type: kind, id: 'a/b', metadata: { x: 3, y: 2 } })
    expect((await ask(url, 'GET', `/${kind}/a%2Fb?explain=1`)).body.explain).toMatchObject({
      fields: { x: { value: 3 } },
    })
    expect((await ask(url, 'DELETE', `/${kind}/remove/a%2Fb`)).status).toBe(200)
    expect((await ask(url, 'GET', `/${kind}/a%2Fb`)).status).toBe(404)
  })

  test.each<[string, string, string, unknown, number, string]>([
    ['an unknown id', 'GET', '/snapshots/none', undefined, 404, 'CATALOG_NOT_FOUND'],
    ['an unknown id', 'PUT', '/snapshots/metadata/none', {}, 404, 'CATALOG_NOT_FOUND'],
    ['an unknown id', 'DELETE', '/images/remove/none', undefined, 404, 'CATALOG_NOT_FOUND'],
    ['metadata that is an array', 'POST', '/images/add/i', [], 400, 'CATALOG_METADATA_INVALID'],
    ['metadata that is null', 'POST', '/images/add/i', 'null', 400, 'CATALOG_METADATA_INVALID'],
    ['metadata that is no JSON', 'POST', '/images/add/i', '{', 400, 'BODY_INVALID'],
    ['an id over the limit', 'POST', `/images/add/${'i'.repeat(513)}`, {}, 400, 'ID_INVALID'],
    ['an id with a control character', 'POST', '/images/add/a%00b', {}, 400, 'ID_INVALID'],
    ['another method', 'PATCH', '/images/add/i', {}, 405, 'METHOD_NOT_ALLOWED'],
    ['another path', 'GET', '/volumes/i', undefined, 404, 'ROUTE_UNKNOWN'],
    ['a query that is none', 'GET', '/catalog/query?q=((', undefined, 400, 'CATALOG_QUERY_INVALID'],
    ['a type that is none', 'GET', '/catalog/query?type=volumes', undefined, 400, 'BODY_INVALID'],
    ['a limit over the bound', 'GET', '/catalog/query?limit=1001', undefined, 400, 'BODY_INVALID'],
    ['a cursor that is none', 'GET', '/catalog/query?cursor=x', undefined, 400, 'CATALOG_CURSOR_INVALID'],
    ['a delta that is none', 'POST', '/crdt/delta', { deltas: [1] }, 400, 'CATALOG_DELTA_MALFORMED'],
    ['no delta', 'POST', '/crdt/delta', 'null', 400, 'CATALOG_DELTA_MALFORMED'],
    ['a version that was not returned', 'POST', '/crdt/delta/clear', { version: 7 }, 409, 'CATALOG_VERSION_UNKNOWN'],
    ['two ways to clear', 'POST', '/crdt/delta/clear', { version: 7, changes: [] }, 400, 'BODY_INVALID'],
  ])('%s: %s %s is a problem', async (_, method, path, body, status, code) => {
    const { url, node } = await served()
    const answer = await ask(url, method, path, body)
    expect(answer).toMatchObject({ status, type: 'application/problem+json', body: { code, status } })
    expect(node.versions()).toEqual({})
  })
})

test('a request without a body adds an entry without metadata, or acknowledges all deltas', async () => {
  const { url } = await served()
  expect((await ask(url, 'POST', '/images/add/i')).status).toBe(201)
  expect((await ask(url, 'GET', '/crdt/delta')).body.deltas).toHaveLength(1)
  expect((await ask(url, 'POST', '/crdt/delta/clear')).body).toEqual({ cleared: 1 })
  // A body needs a content type, and some requests need a body.
  const untyped = await fetch(`${url}/images/add/j`, { method: 'POST', body: new Uint8Array([0x7b, 0x7d]) })
  expect(untyped.status).toBe(415)
  expect((await ask(url, 'PUT', '/images/metadata/i')).status).toBe(415)
  expect((await ask(url, 'POST', '/crdt/delta')).status).toBe(415)
})

test('queries return pages', async () => {
  const { url, node } = await served()
  for (let i = 0; i < 5; i += 1)
    await node.add({ kind: i % 2 ? 'images' : 'snapshots', id: `e${i}` }, { size: i, status: 'ok' })
  const first = await ask(url, 'GET', '/catalog/query?q=size%3E0&limit=2&sort=-size&fields=size')
  expect(first.body.items).toEqual([
    { type: 'snapshots', id: 'e4', metadata: { size: 4 } },
    { type: 'images', id: 'e3', metadata: { size: 3 } },
  ])
  const next = await ask(
    url,
    'GET',
    `/catalog/query?q=size%3E0&limit=2&sort=-size&fields=size&cursor=${first.body.cursor}`,
  )
  expect(next.body).toEqual({
    items: [
      { type: 'snapshots', id: 'e2', metadata: { size: 2 } },
      { type: 'images', id: 'e1', metadata: { size: 1 } },
    ],
  })
  expect((await ask(url, 'GET', '/catalog/query?type=images')).body.items).toHaveLength(2)
})

test('a page of entries includes the last write of each on request', async () => {
  let nowMs = Date.parse('2026-01-02T10:00:00Z')
  const { url, node } = await served({ catalog: await catalog('a', { wallMs: () => nowMs }) })
  await node.add({ kind: 'images', id: 'i' }, { size: 1, name: 'one' })
  await node.add({ kind: 'images', id: 'j' })
  nowMs += 60_000
  await node.update({ kind: 'images', id: 'i' }, { name: 'two' })
  const answer = await ask(url, 'GET', '/catalog/query?changed=1&fields=size')
  expect(answer.body.items).toEqual([
    { type: 'images', id: 'i', metadata: { size: 1 }, changed: { time: '2026-01-02T10:01:00.000Z', node: 'a' } },
    { type: 'images', id: 'j', metadata: {}, changed: { time: '2026-01-02T10:00:00.000Z', node: 'a' } },
  ])
})

test('conflicts are listed in pages, until the fields are written again', async () => {
  const [a, b] = [await served(), await served({ catalog: await catalog('b') })]
  const names = ['x', 'y', 'z']
  for (const id of names) {
    await a.node.add({ kind: 'images', id }, { status: 'here', size: 1 })
    await b.node.add({ kind: 'images', id }, { status: 'there' })
  }
  await a.node.apply(wired(everyDelta(b.node, 'test')))
  const found: unknown[] = []
  let cursor = ''
  do {
    const { body } = await ask(a.url, 'GET', `/catalog/conflicts?limit=1${cursor}`)
    found.push(...(body.items as unknown[]))
    cursor = body.cursor === undefined ? '' : `&cursor=${body.cursor}`
  } while (cursor !== '')
  const ids = found.map((item) => (item as { id: string }).id)
  expect(ids.toSorted()).toEqual(names)
  expect(found[0]).toEqual({
    type: 'images',
    id: ids[0],
    fields: {
      status: expect.objectContaining({
        value: 'there',
        node: 'b',
        overrode: [expect.objectContaining({ node: 'a' })],
      }),
    },
  })
  for (const id of names) await a.node.update({ kind: 'images', id }, { status: 'settled' })
  expect((await ask(a.url, 'GET', '/catalog/conflicts')).body).toEqual({ items: [] })
  const { body } = await ask(a.url, 'GET', '/catalog/query?limit=1')
  const foreign = await ask(a.url, 'GET', `/catalog/conflicts?cursor=${body.cursor}`)
  expect([foreign.status, foreign.body.code]).toEqual([400, 'CATALOG_CURSOR_INVALID'])
})

test('deltas are transferred between nodes, for named consumers', async () => {
  const [a, b] = [await served(), await served({ catalog: await catalog('b') })]
  await a.node.add({ kind: 'images', id: 'i' }, { x: 1 })
  const bridge = { 'x-node-id': 'bridge' }
  const { body } = await ask(a.url, 'GET', '/crdt/delta?limit=1', undefined, bridge)
  const [one] = body.deltas as unknown[]
  expect((await ask(b.url, 'POST', '/crdt/delta', one)).body).toEqual({ applied: 1, stale: 0, waiting: [] })
  expect((await ask(b.url, 'POST', '/crdt/delta', body.deltas)).body).toEqual({ applied: 0, stale: 2, waiting: [] })
  expect((await ask(b.url, 'POST', '/crdt/delta', body)).body).toEqual({ applied: 0, stale: 2, waiting: [] })
  expect((await ask(a.url, 'POST', '/crdt/delta/clear', { version: body.version }, bridge)).body).toEqual({
    cleared: 1,
  })
  expect((await ask(a.url, 'GET', '/crdt/delta', undefined, bridge)).body.deltas).toEqual([])
  expect((await ask(a.url, 'GET', '/crdt/delta')).body.deltas).toHaveLength(2)
  expect((await ask(a.url, 'GET', '/crdt/delta', undefined, { 'x-node-id': 'x'.repeat(129) })).body.code).toBe(
    'ID_INVALID',
  )
  expect(b.node.get({ kind: 'images', id: 'i' })?.metadata).toEqual({ x: 1 })
})

test('a write with a condition is made only while that holds', async () => {
  const { url } = await served()
  const tag = async () => (await fetch(`${url}/images/i`)).headers.get('etag') as string
  const status = async (method: string, does: string, headers: Record<string, string>, body?: object) =>
    (await ask(url, method, `/images/${does}/i`, body, headers)).status
  expect(await status('POST', 'add', { 'if-match': '*' })).toBe(412)
  expect(await status('POST', 'add', { 'if-none-match': '*' }, { x: 1 })).toBe(201)
  expect(await status('POST', 'add', { 'if-none-match': '*' }, { x: 2 })).toBe(412)
  const first = { 'if-match': await tag() }
  const headers = { ...first, 'content-type': 'application/json' }
  const updated = await fetch(`${url}/images/metadata/i`, { method: 'PUT', headers, body: '{"a":1}' })
  expect([updated.status, updated.headers.get('etag')]).toEqual([200, await tag()])
  expect(await status('PUT', 'metadata', first, { x: 3 })).toBe(412)
  expect(await status('DELETE', 'remove', first)).toBe(412)
  expect(await status('DELETE', 'remove', { 'if-match': 'unquoted' })).toBe(400)
  expect((await ask(url, 'GET', '/images/i')).body.metadata).toEqual({ x: 1, a: 1 })
  expect(await status('DELETE', 'remove', { 'if-match': await tag() })).toBe(200)
})

test('a batch has a status for each write, and nothing of an invalid one is written', async () => {
  const { url, node } = await served()
  const add = { op: 'add', type: 'images', id: 'i', metadata: { x: 1 }, ifNoneMatch: '*' }
  const batch = (...writes: object[]) => ask(url, 'POST', '/catalog/batch', { writes })
  for (const invalid of [{ id: '.' }, { id: '..' }, { op: 'set' }, { metadata: [] }, { ifMatch: 'unquoted' }]) {
    expect((await batch(add, { ...add, ...invalid })).status).toBe(400)
  }
  expect((await batch(add, { ...add, id: '' })).body.detail).toMatch(/^writes\[1\]: an id/)
  expect(node.status().entries.images).toBe(0)
  expect((await batch(add, add, { op: 'remove', type: 'snapshots', id: 'i' })).body.items).toMatchObject([
    { type: 'images', id: 'i', status: 201, created: true, etag: expect.any(String) },
    { status: 412, code: 'CONDITION_FAILED' },
    { type: 'snapshots', status: 404, code: 'CATALOG_NOT_FOUND' },
  ])
  expect(await batch()).toMatchObject({ status: 200, body: { items: [] } })
})

test('events report changes of this node and of others', async () => {
  const { url, node } = await served()
  const stop = new AbortController()
  const response = await fetch(`${url}/events`, { signal: stop.signal })
  expect(response.headers.get('content-type')).toBe('text/event-stream')
  let text = ''
  const reading = (async () => {
    const decoder = new TextDecoder()
    for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) text += decoder.decode(chunk)
  })().catch(() => {})
  await node.add({ kind: 'images', id: 'i' }, { x: 1 })
  const other = await catalog('b')
  await other.add({ kind: 'images', id: 'j' }, { y: 1 })
  await node.apply(JSON.parse(JSON.stringify(other.deltas('x').deltas)) as unknown[])
  await node.remove({ kind: 'images', id: 'i' })
  await until(() => text.includes('event: gone'))
  expect(
    text
      .replaceAll(/\nid: .*/g, '')
      .split('\n\n')
      .filter((frame) => frame.startsWith('event')),
  ).toEqual([
    'event: reset\ndata: {}',
    'event: entry\ndata: {"type":"images","id":"i","metadata":{"x":1},"origin":"local"}',
    'event: entry\ndata: {"type":"images","id":"j","metadata":{"y":1},"origin":"remote"}',
    'event: gone\ndata: {"type":"images","id":"i","origin":"local"}',
  ])
  stop.abort()
  await reading
})

describe('a watch', () => {
  /** Reads events up to one with the given text, and disconnects. Returns their names or entries, and the last id. */
  async function watch(url: string, end: string, lastId?: string) {
    const response = await fetch(`${url}/events`, { headers: lastId === undefined ? {} : { 'last-event-id': lastId } })
    let text = ''
    for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) {
      text += Buffer.from(chunk).toString()
      if (text.endsWith('\n\n') && text.includes(end)) break
    }
    const events = [...text.matchAll(/^event: (\w+)\ndata: (.*)\nid: (.*)/gm)]
    const seen = events.map(([, name, data = '']) => `${name} ${JSON.parse(data).id ?? ''}`.trim())
    return { seen, id: events.at(-1)?.[3] ?? lastId }
  }
  const image = (id: string) => ({ kind: 'images', id }) as const

  test('resumes after its last event, also if the rest exceeds the queue of a stream', async () => {
    const { url, node } = await served()
    const first = await watch(url, 'reset')
    const ids = Array.from({ length: 30 }, (_, i) => `i${i}`)
    for (const id of ids) await node.add(image(id), { note: 'x'.repeat(50_000) })
    await node.remove(image('i0'))
    const second = await watch(url, 'event: gone', first.id)
    expect(second.seen).toEqual([...ids.map((id) => `entry ${id}`), 'gone i0'])
    expect((await watch(url, ': resumed', second.id)).seen).toEqual([])
    await node.add(image('last'))
    expect((await watch(url, 'last', second.id)).seen).toEqual(['entry last'])
  })

  test('is reset if its events are gone, or are those of another node', async () => {
    const [{ url, node }, other] = [await served({ limits: { watchKeptUnitsMax: 1_000 } }), await served()]
    const { id } = await watch(url, 'reset')
    for (const each of [id, `${id}7`, 'nonsense'])
      expect((await watch(other.url, 'id: ', each)).seen).toEqual(['reset'])
    expect((await watch(url, 'id: ', `${id}7`)).seen).toEqual(['reset'])
    await node.add(image('large'), { note: 'x'.repeat(1_000) })
    await node.add(image('small'))
    expect((await watch(url, 'id: ', id)).seen).toEqual(['reset'])
  })

  test('ends some time after its last reader has left', async () => {
    const { url, node } = await served({ limits: { watchKeptMs: 1 } })
    const subscribe = node.subscribe.bind(node)
    const ended = Promise.withResolvers<void>()
    vi.spyOn(node, 'subscribe').mockImplementation((listener) => {
      const unsubscribe = subscribe(listener)
      return () => ended.resolve(unsubscribe())
    })
    const { id } = await watch(url, 'reset')
    await ended.promise
    expect((await watch(url, 'id: ', id)).seen).toEqual(['reset'])
  })
})

test('once there are keys, every request needs one', async () => {
  const keys: KeyCheck = { required: () => true, isValid: (key) => key === 'right' }
  const { url } = await served({ keys })
  for (const path of ['/images/i', '/catalog/query', '/crdt/delta', '/events', '/metrics', '/catalog/status']) {
    const { status, body } = await ask(url, 'GET', path)
    expect([path, status, body.code]).toEqual([path, 401, 'UNAUTHENTICATED'])
  }
  expect((await ask(url, 'GET', '/catalog/query', undefined, { 'x-api-key': 'right' })).status).toBe(200)
  expect((await ask(url, 'GET', '/healthz')).status).toBe(200)
})

test('returns status, metrics and description', async () => {
  const { url, node } = await served()
  await node.add({ kind: 'images', id: 'i' })
  expect((await ask(url, 'GET', '/catalog/status')).body).toMatchObject({
    node: 'a',
    entries: { snapshots: 0, images: 1 },
    versions: node.versions(),
    // There is no other node that could have confirmed it.
    sync: { differsSeconds: 0, averageSeconds: 0, unconfirmed: 1, waiting: 0 },
  })
  const metrics = await (await fetch(`${url}/metrics`)).text()
  for (const { name, type } of catalogInstruments) expect(metrics).toContain(`# TYPE ${name} ${type}\n`)
  expect(metrics).toContain('joinery_catalog_entries{type="images"} 1\n')
  const { body } = await ask(url, 'GET', '/openapi.json')
  expect(Object.keys(body.paths as object).sort()).toEqual([
    '/catalog/batch',
    '/catalog/conflicts',
    '/catalog/placement',
    '/catalog/query',
    '/catalog/roster',
    '/catalog/roster/accept-loss',
    '/catalog/roster/may-stop',
    '/catalog/roster/{member}',
    '/catalog/status',
    '/crdt/delta',
    '/crdt/delta/clear',
    '/events',
    '/healthz',
    '/images/add/{id}',
    '/images/metadata/{id}',
    '/images/remove/{id}',
    '/images/{id}',
    '/metrics',
    '/readyz',
    '/snapshots/add/{id}',
    '/snapshots/metadata/{id}',
    '/snapshots/remove/{id}',
    '/snapshots/{id}',
  ])
})

describe('consistency tokens', () => {
  const patient = (token: string) => ({ 'x-consistency-token': token, 'x-consistency-timeout-ms': '30000' })

  test('a query waits for an entry that was written or found elsewhere, and a removal does too', async () => {
    const origin = 'http://localhost:5173'
    const [a, b] = [await served({ allowOrigins: [origin] }), await served({ catalog: await catalog('b') })]
    const tokenOf = async (method: string, path: string) => {
      const { headers } = await fetch(a.url + path, { method, headers: { origin, ...patient('new') } })
      expect(headers.get('access-control-expose-headers')).toContain('X-Consistency-Token')
      const token = headers.get('x-consistency-token') as string
      await expect(catalogTokens(b.node).wait(token, { timeoutMs: 0 })).rejects.toMatchObject({ code: 'TOKEN_TIMEOUT' })
      return token
    }
    const found = async (token: string) => {
      const waiting = ask(b.url, 'GET', '/catalog/query', undefined, patient(token))
      await b.node.apply(wired(everyDelta(a.node, 'b')))
      return (await waiting).body.items
    }
    expect(await tokenOf('POST', '/images/add/x')).toBe(await tokenOf('GET', '/catalog/query'))
    expect(await found(await tokenOf('GET', '/images/x'))).toHaveLength(1)
    expect(await found(await tokenOf('DELETE', '/images/remove/x'))).toEqual([])
  })

  test('a waiting request leaves its slot to others, and ends when the server stops', async () => {
    const [a, b] = [
      await catalog('a'),
      await served({ catalog: await catalog('b'), limits: { requestsConcurrentMax: 1 } }),
    ]
    const { token } = await catalogTokens(a).run(() => a.add({ kind: 'images', id: 'x' }))
    const doorbell = vi.spyOn(b.node.node, 'doorbell')
    const waiting = ask(b.url, 'GET', '/images/x', undefined, patient(token))
    await until(() => doorbell.mock.calls.length > 0, 'the request waits')
    expect((await ask(b.url, 'GET', '/images/x')).status).toBe(404)
    await hosts.pop()?.close()
    expect((await waiting).body.code).toBe('SHUTTING_DOWN')
  })
})

test('a repeated request does not bring back an entry that has been removed', async () => {
  const { url } = await served()
  const add = () => ask(url, 'POST', '/images/add/ubuntu', {}, { 'Idempotency-Key': 'k' })
  const first = await add()
  await ask(url, 'DELETE', '/images/remove/ubuntu')
  expect([first.status, await add()]).toEqual([201, first])
  expect((await ask(url, 'GET', '/images/ubuntu')).status).toBe(404)
})
