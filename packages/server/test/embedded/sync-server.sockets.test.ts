/**
 * Embedded servers: authentication, origins, coexistence with the application's own routes and sockets, and shutdown.
 */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server, ServerResponse } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { serve } from '@hono/node-server'
import { createClient } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import express from 'express'
import { type FastifyInstance, fastify } from 'fastify'
import { Hono } from 'hono'
import { mount } from 'hono/mount'
import { pino } from 'pino'
import { afterEach, describe, expect, it } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import {
  connectControl,
  controlSocketPath,
  createSyncServer,
  type SyncServer,
  type SyncServerOptions,
} from '../../src/index.ts'

const schema = defineSchema({ title: lww<string>() })
const ends: (() => Promise<unknown> | unknown)[] = []
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

interface Started {
  readonly sync: SyncServer
  readonly url: string
  readonly server: Server
  readonly logged: string[]
}

async function started(options: SyncServerOptions = {}): Promise<Started> {
  const logged: string[] = []
  const logger = pino({ level: 'info' }, { write: (line: string) => void logged.push(line) })
  const sync = await createSyncServer({ store: memoryStore(), logger, ...options })
  ends.push(sync.close)
  return { ...(await listening(createServer(sync.handler).on('upgrade', sync.upgrade))), sync, logged }
}

async function listening(server: Server): Promise<{ readonly url: string; readonly server: Server }> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  ends.unshift(() => {
    server.close()
    server.closeAllConnections()
  })
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server }
}

const openSocket =
  (headers: Readonly<Record<string, string>> = {}): OpenWebSocket =>
  (url) =>
    new WebSocket(url, { headers }) as unknown as WebSocketLike

const who = { 'X-Tenant-ID': 'home', 'X-Node-ID': 'ann' }
const json = { ...who, 'Content-Type': 'application/json' }
const body = JSON.stringify({ type: 'lww', value: 1 })

async function problem(
  answer: Response | Promise<Response>,
): Promise<{ readonly status: number; readonly detail: string }> {
  const { status, detail } = (await (await answer).json()) as { status: number; detail: string }
  return { status, detail }
}

describe('without authenticate', () => {
  const from = (remoteAddress: string) => ({ incoming: { socket: { remoteAddress } } })
  const request = () => new Request('http://localhost/v1/docs', { headers: who })

  it('admits clients on this machine only', async () => {
    const { sync, url } = await started()
    expect((await fetch(`${url}/v1/docs`, { headers: who })).status).toBe(200)
    expect((await sync.fetch(request(), from('::ffff:127.0.0.1'))).status).toBe(200)
    const refused = { status: 401, detail: 'without API keys, only clients on this machine have access' }
    expect(await problem(sync.fetch(request(), from('192.0.2.7')))).toEqual(refused)
    expect(await problem(sync.fetch(request()))).toEqual(refused)
    const named = new Request('http://rebound.example/v1/docs', { headers: who })
    expect((await sync.fetch(named, from('127.0.0.1'))).status).toBe(421)
  })

  it('does not take the string "false" for `insecure`', async () => {
    await expect(started({ insecure: 'false' } as never)).rejects.toThrow('"insecure" must be true or false')
  })

  it('admits remote clients with `insecure`, and logs a warning', async () => {
    const { sync, logged } = await started({ insecure: true })
    expect((await sync.fetch(request(), from('192.0.2.7'))).status).toBe(200)
    expect(logged.join()).toContain('accepts unauthenticated clients')
  })
})

describe('authenticate', () => {
  it('receives the same claim and cookies from requests and live connections', async () => {
    const asked: unknown[] = []
    const { url } = await started({
      authenticate(request, claim) {
        asked.push({ cookie: request.headers.get('cookie'), ...claim })
        return claim.key === 'token' && { tenant: 'home' }
      },
    })
    const cookie = 'a=1; b=2'
    await fetch(`${url}/v1/docs`, { headers: { ...who, cookie, 'X-API-Key': 'token' } })
    const client = createClient({
      url,
      tenant: 'home',
      nodeId: 'ann',
      auth: () => 'token',
      openSocket: openSocket({ cookie, host: 'not a host' }),
    })
    ends.push(() => client.close())
    await expect.poll(() => client.status.online).toBe(true)
    const claim = { cookie, tenant: 'home', node: 'ann', key: 'token' }
    expect(asked).toEqual([claim, claim])
  })

  it('supplies the tenant and node that a request leaves out, and refuses others', async () => {
    const { url } = await started({ authenticate: () => ({ tenant: 'home', node: 'ann' }) })
    expect(
      (await fetch(`${url}/v1/docs/x`, { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body }))
        .status,
    ).toBe(201)
    expect(await problem(fetch(`${url}/v1/docs`, { headers: { ...who, 'X-Tenant-ID': 'work' } }))).toEqual({
      status: 403,
      detail: 'you are signed in as tenant "home", not "work"',
    })
  })

  it('tells the policy who the person is', async () => {
    const asked: unknown[] = []
    const person = { user: 'ann@example.com', groups: ['design'], role: 'writer' } as const
    const { url } = await started({
      authenticate: () => ({ tenant: 'home', ...person }),
      policy: ({ principal }) => asked.push(principal) > 0,
    })
    expect((await fetch(`${url}/v1/docs`, { headers: who })).status).toBe(200)
    const { groups, role } = person
    expect(asked).toEqual([{ tenant: 'home', node: 'ann', subject: 'user:ann@example.com', groups, role }])
  })

  it.each([
    [
      'throws',
      () => {
        throw Object.assign(new Error('secret words'), { code: 'ECONNREFUSED' })
      },
    ],
    ['rejects', () => Promise.reject(Object.assign(new Error('secret words'), { code: 'ECONNREFUSED' }))],
    ['does not answer', () => new Promise<undefined>(() => {})],
    ['answers something else', () => ({ tenant: 7 }) as never],
    ['names a person by a number', () => ({ tenant: 'home', user: 7 }) as never],
    ['names a role that does not exist', () => ({ tenant: 'home', role: 'boss' }) as never],
    ['names groups that are none', () => ({ tenant: 'home', groups: 'design' }) as never],
  ])('that %s makes clients try again, and only the log says why', async (_, authenticate) => {
    const { url, logged } = await started({ authenticate, serviceLimits: { policyMsMax: 50 } })
    const answer = await fetch(`${url}/v1/docs`, { headers: who })
    expect(answer.headers.get('Retry-After')).toBe('1')
    expect(await problem(answer)).toEqual({ status: 503, detail: 'your sign-in cannot be checked right now' })
    const client = createClient({ url, tenant: 'home', nodeId: 'ann', openSocket: openSocket() })
    ends.push(() => client.close())
    await expect.poll(() => client.status.lastError?.message).toBe('your sign-in cannot be checked right now')
    expect(logged.filter((line) => line.includes('authenticate failed')).length).toBeGreaterThanOrEqual(2)
  })
})

describe('pages', () => {
  const authenticate = () => ({ tenant: 'home', node: 'ann' })

  it('of other sites have no access, whatever cookies they send', async () => {
    const { url } = await started({ authenticate })
    const origin = 'https://evil.example'
    const refused = `pages of this origin have no access: list it in the option allowOrigins: ${origin}`
    expect(await problem(fetch(`${url}/v1/docs/x`, { method: 'DELETE', headers: { origin } }))).toEqual({
      status: 403,
      detail: refused,
    })
    const read = await fetch(`${url}/v1/docs`, { headers: { origin } })
    expect(read.headers.get('Access-Control-Allow-Origin')).toBeNull()
    const client = createClient({ url, tenant: 'home', nodeId: 'ann', openSocket: openSocket({ origin }) })
    ends.push(() => client.close())
    await expect.poll(() => client.status.lastError?.message).toBe(refused)
  })

  it('of the same origin and of listed origins have access', async () => {
    const listed = 'https://app.example'
    const { url } = await started({ authenticate, allowOrigins: [listed] })
    for (const origin of [url, listed]) {
      const client = createClient({ url, tenant: 'home', nodeId: 'ann', openSocket: openSocket({ origin }) })
      ends.push(() => client.close())
      await expect.poll(() => client.status.online).toBe(true)
    }
    const read = await fetch(`${url}/v1/docs`, { headers: { origin: listed } })
    expect(read.headers.get('Access-Control-Allow-Credentials')).toBe('true')
  })
})

/** Like @fastify/websocket: routes upgrade requests, and accepts them in the handlers of all later routes. */
function upgradeInRoutes(app: FastifyInstance, upgraded: string[]): void {
  const sockets = new WebSocketServer({ noServer: true })
  app.server.on('upgrade', (request, socket) => {
    const response = new ServerResponse(request)
    response.assignSocket(socket as Socket)
    app.routing(request, response)
  })
  app.addHook('onRoute', (route) => {
    const { handler } = route
    route.handler = (request, reply) => {
      if (request.headers.upgrade === undefined) return handler.call(app, request, reply)
      reply.hijack()
      upgraded.push(request.url)
      return sockets.handleUpgrade(request.raw, request.socket, Buffer.alloc(0), () => {})
    }
  })
}

describe('beside others', () => {
  it('leaves WebSockets at other paths to other listeners', async () => {
    const { url, server } = await started({ path: '/sync' })
    const own = new WebSocketServer({ noServer: true })
    const opened = (path: string) =>
      new Promise((resolve) => {
        const socket = new WebSocket(url + path)
        socket.once('open', () => resolve('open')).once('error', ({ message }) => resolve(message))
        ends.push(() => socket.terminate())
      })
    expect(await opened('/chat')).toBe('Unexpected server response: 404')
    server.on('upgrade', (request, socket, head) => {
      if (request.url === '/chat') own.handleUpgrade(request, socket, head, () => {})
    })
    expect(await opened('/chat')).toBe('open')
    expect(await opened('/sync/v1/sync')).toBe('open')
  })

  it.each(['before', 'after'])('shares Fastify with a WebSocket plugin that is registered %s it', async (order) => {
    const sync = await createSyncServer({ store: memoryStore() })
    const app = fastify({ forceCloseConnections: true })
    const upgraded: string[] = []
    if (order === 'before') upgradeInRoutes(app, upgraded)
    await app.register(sync.fastify)
    if (order === 'after') upgradeInRoutes(app, upgraded)
    app.get('/chat', () => 'no upgrade')
    const url = await app.listen({ port: 0, host: '127.0.0.1' })
    ends.push(() => app.close())
    const client = createClient({ url, tenant: 'home', nodeId: 'ann', openSocket: openSocket() })
    ends.push(() => client.close())
    const doc = client.open('cake', schema)
    await doc.ready
    doc.change(({ title }) => title.set('Cake'))
    await doc.saved()
    const chat = new WebSocket(`${url}/chat`)
    ends.push(() => chat.terminate())
    await once(chat, 'open')
    expect(upgraded).toEqual(['/chat'])
  })

  it('reports a prefix of Fastify that differs from its path', async () => {
    const sync = await createSyncServer({ store: memoryStore(), path: '/sync' })
    ends.push(sync.close)
    const app = fastify()
    app.register(sync.fastify, { prefix: '/api' })
    await expect(app.ready()).rejects.toThrow("createSyncServer({ path: '/api' })")
  })

  it('reports a mount path of Express that differs from its path, and a body that was read before', async () => {
    const sync = await createSyncServer({ store: memoryStore() })
    ends.push(sync.close)
    const app = express()
    app.use('/sync', sync.handler)
    app.use(express.json(), sync.handler)
    app.get('/v2', (_request, response) => void response.send('own'))
    app.use(
      ((error, _request, response, _next) =>
        void response.status(500).send(error.message)) as express.ErrorRequestHandler,
    )
    const { url } = await listening(createServer(app))
    expect(await (await fetch(`${url}/v2`)).text()).toBe('own')
    expect(await (await fetch(`${url}/sync/v1/docs`, { headers: who })).text()).toContain(
      "createSyncServer({ path: '/sync' })",
    )
    expect((await problem(fetch(`${url}/v1/docs/x`, { method: 'PUT', headers: json, body }))).detail).toContain(
      'express.json()',
    )
  })

  it('answers at its path only, also in nested routers of Express', async () => {
    const { sync, url } = await started({ path: '/api/sync' })
    expect(await problem(fetch(`${url}/v1/docs`, { headers: who }))).toMatchObject({ status: 404 })
    const app = express()
    app.use('/api', express.Router().use(sync.handler))
    const nested = await listening(createServer(app))
    expect((await fetch(`${nested.url}/api/sync/v1/docs`, { headers: who })).status).toBe(200)
    expect((await fetch(`${nested.url}/api/v2`)).status).toBe(404)
  })

  it('answers requests from which Hono has removed the mount path', async () => {
    const { sync } = await started({ path: '/sync' })
    const app = new Hono().all('/sync/*', mount(sync.fetch))
    const server = serve({ fetch: app.fetch, port: 0, hostname: '127.0.0.1' }) as Server
    ends.push(() => server.close())
    await expect.poll(() => server.listening).toBe(true)
    const at = `http://127.0.0.1:${(server.address() as AddressInfo).port}/sync/v1/docs/x`
    const large = JSON.stringify({ type: 'lww', value: 'x'.repeat(500_000) })
    expect((await fetch(at, { method: 'PUT', headers: json, body: large })).status).toBe(201)
  })

  it('logs why clients cannot connect', async () => {
    const { sync, url, logged } = await started({ path: '/sync' })
    const { url: without } = await listening(createServer(sync.handler))
    for (const at of [`${url}/elsewhere`, `${without}/sync`]) {
      const client = createClient({ url: at, tenant: 'home', nodeId: 'ann', openSocket: openSocket() })
      ends.push(() => client.close())
    }
    await expect.poll(() => logged.join()).toContain('a client expects the sync server at /elsewhere')
    await expect.poll(() => logged.join()).toContain(".on('upgrade', sync.upgrade)")
  })

  it('refuses an invalid path or origin', async () => {
    for (const path of ['sync', '/sync/', '/a b', '/../x']) {
      await expect(createSyncServer({ store: memoryStore(), path })).rejects.toThrow('such as /sync')
    }
    const allowOrigins = ['https://app.example/']
    await expect(createSyncServer({ store: memoryStore(), allowOrigins })).rejects.toMatchObject({
      code: 'START_ORIGIN_INVALID',
    })
  })
})

it('the application reads and writes documents as a client and through the service', async () => {
  const keys: (string | undefined)[] = []
  const { sync, url } = await started({
    authenticate: () => ({ tenant: 'home' }),
    policy({ principal }) {
      keys.push(principal.key)
      return true
    },
  })
  const options = { url, tenant: 'home' }
  const own = createClient({ ...options, nodeId: 'server', openSocket: sync.openSocket })
  const ann = createClient({ ...options, nodeId: 'ann', openSocket: openSocket() })
  ends.push(
    () => own.close(),
    () => ann.close(),
  )
  const [here, there] = [own.open('cake', schema), ann.open('cake', schema)]
  await Promise.all([here.ready, there.ready])
  here.change(({ title }) => title.set('x'.repeat(1_000_000)))
  await here.saved()
  expect(new Set(keys)).toEqual(new Set(['host', undefined]))
  await expect.poll(() => there.root.title.value?.length).toBe(1_000_000)
  there.change(({ title }) => title.set('Cake'))
  await expect.poll(() => here.root.title.value).toBe('Cake')
  const caller = { tenant: 'home', node: 'server' }
  expect((await sync.service.get(caller, 'cake')).value).toEqual({ title: 'Cake' })
  expect(await sync.metrics()).toContain('joinery_')
})

describe('close', () => {
  it('asks clients to reconnect, refuses new requests, and leaves a store open that was passed in', async () => {
    const store = memoryStore()
    const { sync, url } = await started({ store })
    const client = createClient({ url, tenant: 'home', nodeId: 'ann', openSocket: openSocket() })
    ends.push(() => client.close())
    const doc = client.open('cake', schema)
    await doc.ready
    doc.change(({ title }) => title.set('Cake'))
    await doc.saved()
    expect(await sync.close()).toBe(true)
    expect(await sync.close()).toBe(true)
    await expect.poll(() => client.status.lastError?.message).toBe('server shutting down')
    expect((await fetch(`${url}/v1/docs`, { headers: who })).status).toBe(503)
    expect((await store.head({ tenant: 'home', id: 'cake' }))?.version).toBe(1)
  })

  it('closes the store that it opened, and the control socket with it', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'joinery-embedded-'))
    ends.push(() => rmSync(folder, { recursive: true }))
    const path = join(folder, 'app.sqlite')
    for (let run = 0; run < 2; run += 1) {
      const { sync } = await started({ store: path })
      const control = await connectControl(controlSocketPath(path) as string)
      expect(control).toBeDefined()
      await sync.close()
    }
  })
})
