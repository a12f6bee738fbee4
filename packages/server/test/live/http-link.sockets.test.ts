/** Sessions over plain requests: what the routes refuse, and that such a session is one like any other. */
import { inspect } from 'node:util'
import { defineSchema, lww } from '@joinery/core'
import { encodeFrame } from '@joinery/sync'
import { type FetchFrames, httpLinks, LINK_HEADER, TURN_HEADER } from '@joinery/transport/http-link'
import { describe, expect, it } from 'vitest'
import { defaultServerLimits } from '../../src/limits.ts'
import { serverMetrics } from '../../src/metrics/metrics.ts'
import { testApp } from '../http/harness.ts'
import { connectClient, startServer, type TestClient, type TestServer, until } from './harness.ts'
import { hello, subscribe } from './raw-client.ts'

const schema = defineSchema({ title: lww<string>() })

function client(wsUrl: string, node: string, credential?: string): TestClient {
  const made = connectClient(wsUrl, node, { open: httpLinks(), ...(credential !== undefined && { credential }) })
  return made
}

const FRAMES = { 'Content-Type': 'application/octet-stream' }

async function asked(server: TestServer, init: RequestInit): Promise<{ status: number; code?: string; text: string }> {
  const answer = await fetch(`${server.server.url}/v1/sync/frames`, init)
  const text = await answer.text()
  const { code } = text.startsWith('{') ? (JSON.parse(text) as { code?: string }) : {}
  return { status: answer.status, text, ...(code !== undefined && { code }) }
}

describe('the requests', () => {
  it('name a connection that is open', async () => {
    const server = await startServer()
    for (const method of ['GET', 'POST', 'DELETE']) {
      const headers = { ...FRAMES, [LINK_HEADER]: 'guessed' }
      expect(await asked(server, { method, headers })).toMatchObject({ status: 404, code: 'LINK_UNKNOWN' })
    }
    expect(await asked(server, { method: 'GET' })).toMatchObject({ status: 404, code: 'LINK_UNKNOWN' })
  })

  it('come from pages that may connect', async () => {
    const server = await startServer({ allowOrigins: ['https://app.example'] })
    const from = (origin: string) => asked(server, { method: 'POST', headers: { ...FRAMES, origin } })
    expect(await from('https://evil.example')).toMatchObject({ status: 403, code: 'ORIGIN_FORBIDDEN' })
    expect((await from('https://app.example')).status).toBe(201)
    // The others may read why, and go no further than that.
    const refused = await fetch(`${server.server.url}/v1/sync/frames`, { headers: { origin: 'https://evil.example' } })
    expect(refused.headers.get('access-control-allow-origin')).toBe('https://evil.example')
    expect(await refused.json()).toMatchObject({
      detail: expect.stringContaining('--allow-origin https://evil.example'),
    })
    expect((await from(server.server.url)).status).toBe(201)
    const proxied = { ...FRAMES, origin: 'https://site.example', 'X-Forwarded-Host': 'site.example' }
    expect((await asked(server, { method: 'POST', headers: proxied })).status).toBe(201)
  })

  it('carry frames, as the type that no page can send elsewhere unasked', async () => {
    const server = await startServer()
    const plain = { method: 'POST', headers: { 'Content-Type': 'text/plain' }, body: '' }
    expect(await asked(server, plain)).toMatchObject({ status: 415, code: 'MEDIA_TYPE' })
    const broken = { method: 'POST', headers: FRAMES, body: new Uint8Array([0, 0, 0, 9, 1]) }
    expect(await asked(server, broken)).toMatchObject({ status: 400, code: 'BODY_INVALID' })
  })

  it('end the connection when one comes again: its answer was lost, with the frames in it', async () => {
    const server = await startServer({ limits: { waitMsMax: 1 } })
    for (const method of ['GET', 'POST']) {
      const { text: name } = await asked(server, { method: 'POST', headers: FRAMES })
      const headers = { ...FRAMES, [LINK_HEADER]: name, [TURN_HEADER]: '1' }
      expect((await asked(server, { method, headers })).status).toBe(200)
      expect(await asked(server, { method, headers })).toMatchObject({ status: 404, code: 'LINK_UNKNOWN' })
      expect(await asked(server, { method: 'DELETE', headers })).toMatchObject({ code: 'LINK_UNKNOWN' })
    }
  })

  it('end the connection for who says so', async () => {
    const server = await startServer()
    const { text: name } = await asked(server, { method: 'POST', headers: FRAMES })
    const headers = { ...FRAMES, [LINK_HEADER]: name }
    expect((await asked(server, { method: 'DELETE', headers })).status).toBe(204)
    expect(await asked(server, { method: 'POST', headers })).toMatchObject({ code: 'LINK_UNKNOWN' })
  })
})

describe('bounds', () => {
  const begin = (server: TestServer) => asked(server, { method: 'POST', headers: FRAMES })

  it('linksMax: one more is put off, and a place that is left is free', async () => {
    const server = await startServer({ limits: { linksMax: 2 } })
    const [{ text: name }] = await Promise.all([begin(server), begin(server)])
    expect(await begin(server)).toMatchObject({ status: 503, code: 'OVERLOADED' })
    await asked(server, { method: 'DELETE', headers: { [LINK_HEADER]: name } })
    expect((await begin(server)).status).toBe(201)
  })

  it('unreadBytesMax: of those who subscribe and never ask for frames, as many are cut off as owe too much', async () => {
    const server = await startServer({ metrics: serverMetrics(), limits: { unreadBytesMax: 3_500_000 } })
    const writer = client(server.wsUrl, 'anna').follow('plan', schema)
    const doc = await writer.opened()
    doc.change((root) => root.title.set('x'.repeat(1_000_000)))
    await writer.saved()
    const neverAsks: FetchFrames = (url, init) =>
      init.method === 'GET' ? new Promise(() => {}) : fetch(url, init as RequestInit)
    const greedy = Array.from({ length: 6 }, (_, i) => {
      const socket = httpLinks(neverAsks)(server.wsUrl)
      socket.addEventListener('open', () => {
        for (const frame of [hello(`greedy ${i}`), subscribe('plan')]) socket.send(encodeFrame(frame))
      })
      return socket
    })
    const held = async (): Promise<unknown> => {
      const figures = await (await fetch(`${server.server.url}/metrics`)).text()
      const [sockets, unread] = ['sockets', 'unread_bytes'].map((name) =>
        Number(new RegExp(`\\njoinery_${name} (\\d+)`).exec(figures)?.[1]),
      )
      return { sockets, megabytes: Math.floor(Number(unread) / 1_000_000) }
    }
    await until(() => server.logged.some((line) => line.includes('do not read')), 'cut off')
    // The one that reads, and three whose debts are bearable.
    await expect.poll(held).toEqual({ sockets: 4, megabytes: 3 })
    doc.change((root) => root.title.set('y'))
    await writer.saved()
    for (const socket of greedy) socket.close()
  })

  it('are not those of streams: a server that has no place for one more serves all the same', async () => {
    const { wsUrl } = await startServer({ limits: { streamsMax: 0 } })
    const followed = client(wsUrl, 'anna').follow('plan', schema)
    const doc = await followed.opened()
    doc.change((root) => root.title.set('x'))
    await followed.saved()
    expect(followed.pending).toBe(0)
  })

  it('leave room for others when one tenant has all that it may', () => {
    const { linksMax, connectionsMax, sessionsTenantMax } = defaultServerLimits
    expect(Math.min(linksMax, connectionsMax)).toBeGreaterThan(sessionsTenantMax)
  })

  it('of a tenant are its own: where one waits with all it may, another is served', async () => {
    const { wsUrl } = await startServer({ limits: { streamsMax: 10, streamsTenantMax: 1, sessionsTenantMax: 1 } })
    const [one, other] = ['acme', 'other'].map((tenant) => {
      const made = connectClient(wsUrl, 'anna', { open: httpLinks(), tenant })
      return made.follow('plan', schema)
    })
    const [a, b] = [await one!.opened(), await other!.opened()]
    for (const doc of [a, b]) doc.change((root) => root.title.set('x'))
    await Promise.all([one!.saved(), other!.saved()])
    expect([one!.pending, other!.pending]).toEqual([0, 0])
  })
})

it('a request that waited is forgotten: what lives as long as the server remembers none', async () => {
  const { app } = await testApp({ limits: { waitMsMax: 1 } })
  const url = 'http://127.0.0.1/v1/sync/frames'
  const begun = await app.fetch(new Request(url, { method: 'POST', headers: FRAMES }))
  const name = await begun.text()
  let turn = 0
  const rememberedAfterOneMore = async (): Promise<string> => {
    turn += 1
    const headers = { [LINK_HEADER]: name, [TURN_HEADER]: `${turn}` }
    expect((await app.fetch(new Request(url, { headers }))).status).toBe(200)
    return inspect(app.load.leaving, { showHidden: true, customInspect: false, depth: 3 })
  }
  const before = await rememberedAfterOneMore()
  expect(await rememberedAfterOneMore()).toBe(before)
  app.links.terminate()
})

it('who waits for frames is told when the server stops', async () => {
  const { app } = await testApp()
  const url = 'http://127.0.0.1/v1/sync/frames'
  const begun = await app.fetch(new Request(url, { method: 'POST', headers: FRAMES }))
  const waiting = app.fetch(new Request(url, { headers: { [LINK_HEADER]: await begun.text(), [TURN_HEADER]: '1' } }))
  await new Promise((resolve) => setImmediate(resolve))
  app.load.drain()
  app.sessions.drain()
  expect(await (await waiting).text()).toContain('shutting_down')
})

describe('a session over requests', () => {
  it('has everything though the platform repeats a request whose answer was lost', async () => {
    const { wsUrl } = await startServer()
    let isLost = false
    const repeating: FetchFrames = async (url, init) => {
      const answer = await fetch(url, init as RequestInit)
      if (init.method !== 'GET' || !isLost) return answer
      isLost = (await answer.arrayBuffer()).byteLength === 0
      return fetch(url, init as RequestInit)
    }
    const [writer, reader] = [client(wsUrl, 'anna'), connectClient(wsUrl, 'ben', { open: httpLinks(repeating) })]
    const there = writer.follow('plan', schema)
    const doc = await there.opened()
    const write = async (title: string): Promise<void> => {
      doc.change((root) => root.title.set(title))
      await there.saved()
    }
    await write('one')
    const copy = await reader.follow('plan', schema).opened()
    isLost = true
    await write('two')
    await until(() => !isLost, 'an answer was lost')
    await write('three')
    await until(() => copy.root.title.value === 'three', 'nothing is missing')
  })

  it('sees what is written over a WebSocket, and the other way', async () => {
    const { wsUrl } = await startServer()
    const direct = connectClient(wsUrl, 'ben')
    const one = client(wsUrl, 'anna').follow('plan', schema)
    const doc = await one.opened()
    doc.change((root) => root.title.set('from requests'))
    await one.saved()
    const two = direct.follow('plan', schema)
    const other = await two.opened()
    await until(() => other.root.title.value === 'from requests', 'seen')
    other.change((root) => root.title.set('from a socket'))
    await until(() => doc.root.title.value === 'from a socket', 'seen the other way')
    expect(doc.versionHash()).toBe(other.versionHash())
  })

  it('needs a key where there are keys, and ends with it', async () => {
    const server = await startServer()
    const { id, key } = await server.keys.create({ tenant: 'acme', name: 'test' })
    const refused = client(server.wsUrl, 'eve', 'wrong')
    await until(() => refused.session.goodbye?.code === 'unauthenticated', 'refused')
    const granted = client(server.wsUrl, 'anna', key)
    const followed = granted.follow('plan', schema)
    await followed.opened()
    await server.keys.revoke(id)
    await until(() => granted.session.goodbye?.code === 'unauthenticated', 'ended')
  })

  it('goes on at another connection when the server lost this one', async () => {
    const { wsUrl, server } = await startServer()
    const anna = client(wsUrl, 'anna')
    const followed = anna.follow('plan', schema)
    const doc = await followed.opened()
    doc.change((root) => root.title.set('before'))
    await followed.saved()
    await server.close()
    doc.change((root) => root.title.set('meanwhile'))
    await until(() => !anna.session.online, 'gone')
    expect(followed.pending).toBe(1)
  })
})
