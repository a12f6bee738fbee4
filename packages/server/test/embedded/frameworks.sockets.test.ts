// Integration test: starts servers for many scenarios.
/** The sync server in applications of each framework, on their port and below a path. */
import { createHash, randomBytes } from 'node:crypto'
import { type Client, createClient } from '@joinery/client'
import { defineSchema, orSet } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { httpLinks } from '@joinery/transport/http-link'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import { pino } from 'pino'
import { afterEach, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { createSyncServer } from '../../src/index.ts'
import { type Application, hosts } from './hosts.ts'

const schema = defineSchema({ items: orSet<string>() })
const ends: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

/** Signed-in users of the application, by cookie. */
const people = new Map([
  ['session=ann', { team: 'home', id: 'ann' }],
  ['session=bob', { team: 'home', id: 'bob' }],
])

describe.each(hosts)('$name', ({ path, start }) => {
  async function started(): Promise<Application & { readonly sync: string }> {
    const sync = await createSyncServer({
      store: memoryStore(),
      files: 'memory:',
      path,
      logger: pino({ level: 'silent' }),
      async authenticate(request) {
        const user = people.get(request.headers.get('cookie') ?? '')
        return user && { tenant: user.team, node: user.id }
      },
    })
    const application = await start(sync)
    ends.push(application.close)
    return { ...application, sync: application.url + path }
  }

  const overWebSocket =
    (cookie: string): OpenWebSocket =>
    (url) =>
      new WebSocket(url, { headers: { cookie } }) as unknown as WebSocketLike

  const overHttp = (cookie: string): OpenWebSocket =>
    httpLinks((url, init) => fetch(url, { ...init, headers: { ...init.headers, cookie } }))

  function client(url: string, nodeId: string, openSocket: OpenWebSocket): Client {
    const made = createClient({ url, tenant: 'home', nodeId, openSocket })
    ends.push(() => made.close())
    return made
  }

  it('takes and gives files', async () => {
    const { sync } = await started()
    const headers = { cookie: 'session=ann', 'Content-Type': 'image/png' }
    const json = { ...headers, 'Content-Type': 'application/json' }
    await fetch(`${sync}/v1/docs/plan`, { method: 'PUT', headers: json, body: '{"type":"lww","value":1}' })
    const content = randomBytes(3_000_000)
    const file = `${sync}/v1/docs/plan/files/${createHash('sha256').update(content).digest('hex')}`
    expect(await (await fetch(file, { method: 'PUT', headers, body: content })).json()).toMatchObject({
      complete: true,
    })
    const download = await fetch(file, { headers })
    expect(download.headers.get('Cache-Control')).toContain('no-transform')
    expect(Buffer.from(await download.arrayBuffer()).equals(content)).toBe(true)
  })

  it('two clients sync over WebSocket, and one over plain requests', async () => {
    const { sync } = await started()
    const clients = [
      client(sync, 'ann', overWebSocket('session=ann')),
      client(sync, 'bob', overWebSocket('session=bob')),
      client(sync, 'ann', overHttp('session=ann')),
    ]
    const docs = clients.map((each) => each.open('shopping', schema))
    await Promise.all(docs.map((doc) => doc.ready))
    for (const [i, doc] of docs.entries()) doc.change(({ items }) => void items.add(`item ${i}`))
    for (const doc of docs) {
      await doc.saved()
      await expect.poll(() => [...doc.root.items].sort()).toEqual(['item 0', 'item 1', 'item 2'])
    }
  })

  it('the HTTP API, streams and long polls work, and so do other routes of the application', async () => {
    const { sync, url } = await started()
    const headers = { cookie: 'session=ann', 'Content-Type': 'application/json' }
    // The body arrives in several chunks, and the id contains slashes.
    const id = 'é/'.repeat(80)
    const at = `${sync}/v1/docs/${encodeURIComponent(id)}`
    const value = Array.from({ length: 20_000 }, (_, i) => `element ${i}`)
    const put = await fetch(at, { method: 'PUT', headers, body: JSON.stringify({ type: 'orset', value }) })
    expect(put.status).toBe(201)
    expect(new URL(put.headers.get('Location') ?? '', url).href).toBe(at)
    const stream = await fetch(`${at}/events`, { headers })
    expect(stream.headers.get('Cache-Control')).toBe('no-store, no-transform')
    const reader = (stream.body as ReadableStream<Uint8Array>).getReader()
    expect(Buffer.from((await reader.read()).value ?? []).toString()).toMatch(/^id: .*\nevent: snapshot\n/)
    const poll = fetch(`${at}/ops?since=1&wait=20`, { headers })
    const ops = [{ type: 'add', elem: 'late' }]
    await fetch(`${at}/ops`, { method: 'POST', headers, body: JSON.stringify({ type: 'orset', ops }) })
    expect(await (await poll).json()).toMatchObject({ ops: [{ node: 'ann', op: { type: 'add', elem: 'late' } }] })
    await reader.cancel()
    const { servers = [{ url: '' }] } = (await (await fetch(`${sync}/openapi.json`)).json()) as { servers?: object[] }
    expect(servers).toEqual([{ url: path }])
    const echo = await fetch(`${url}/echo`, { method: 'POST', headers, body: '{"own":1}' })
    expect(await echo.json()).toEqual({ own: 1 })
  })

  it('refuses users who are not signed in, over every transport', async () => {
    const { sync } = await started()
    const answer = await fetch(`${sync}/v1/docs/x`, { headers: { 'X-Tenant-ID': 'home', 'X-Node-ID': 'eve' } })
    expect(answer.status).toBe(401)
    expect(await answer.json()).toMatchObject({ code: 'UNAUTHENTICATED', title: 'Not signed in' })
    for (const open of [overWebSocket('session=eve'), overHttp('session=eve')]) {
      const eve = client(sync, 'eve', open)
      await expect.poll(() => eve.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
    }
    const other = client(sync, 'bob', overWebSocket('session=ann'))
    await expect.poll(() => other.status.lastError?.message).toBe('you are signed in as node "ann", not "bob"')
  })
})
