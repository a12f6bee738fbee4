// Release test: needs nginx and Caddy.
/**
 * Behind nginx and Caddy as `deploy/server/` configures them: everything that a server does, and that a proxy could
 * break.
 */
import { type ReverseProxy, startReverseProxy } from '@joinery/test-servers'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { openHttp } from '../../src/fallback.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { schema } from './edits.mjs'
import { open, until } from './support.ts'

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'reader', 'Content-Type': 'application/json' }
/** Twice what the proxies wait by default here. */
const SILENCE_MS = 2_000
const LARGE = 'x'.repeat(5_000_000)

let server: ServerProcess
beforeAll(async () => {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
  server = await startServer()
})
afterAll(async () => {
  await server.stop()
  vi.unstubAllEnvs()
})

describe.each(['nginx', 'caddy'] as const)('behind %s', (name) => {
  let proxy: ReverseProxy
  beforeAll(async () => {
    proxy = await startReverseProxy(name, server.port)
  })
  afterAll(() => proxy?.remove())

  it('sessions last through a silence, and carry a large document, over WebSocket and plain requests', async () => {
    const clients = [open(proxy.url, 'anna'), open(proxy.url, 'ben', { openSocket: openHttp })]
    const [a, b] = clients.map((client) => client.open(`${name}-large`, schema))
    if (a === undefined || b === undefined) throw new Error('two clients')
    await Promise.all([a.ready, b.ready])
    const lost = vi.fn()
    for (const client of clients) client.onStatus(() => client.status.online || lost(client.status.lastError?.message))
    await pace(SILENCE_MS)
    a.change((root) => root.body.insert(0, LARGE))
    await until(() => b.root.body.length === LARGE.length, 'the text')
    expect(lost).not.toHaveBeenCalled()
    for (const client of clients) await client.close()
  })

  it('an event stream lasts through a silence, and brings each change at once', async () => {
    const url = `${proxy.url}/v1/docs/${name}-events`
    const put = (value: string) => fetch(url, { method: 'PUT', headers, body: JSON.stringify({ type: 'lww', value }) })
    await put('first')
    const reader = (await fetch(`${url}/events`, { headers })).body?.pipeThrough(new TextDecoderStream()).getReader()
    let heard = ''
    const hears = async (value: string): Promise<void> => {
      while (!heard.includes(value)) {
        const part = await reader?.read()
        if (part === undefined || part.done) throw new Error(`the stream ended: ${heard}`)
        heard += part.value
      }
    }
    await hears('first')
    await pace(SILENCE_MS)
    await put('second')
    await hears('second')
    await reader?.cancel()
  })

  it('a body as large as the server takes arrives, and the refusal of a larger one as well', async () => {
    const put = (count: number) =>
      fetch(`${proxy.url}/v1/docs/${name}-body`, {
        method: 'PUT',
        headers,
        body: JSON.stringify({ type: 'orset', value: Array.from({ length: count }, (_, i) => `${i}`.padEnd(1_000)) }),
      })
    expect((await put(2_000)).status).toBe(201)
    expect(await (await put(3_000)).json()).toMatchObject({ code: 'BODY_TOO_LARGE' })
  })

  it('a page that the proxy serves may connect, and others may not', async () => {
    const status = async (origin: string) => {
      const begun = { ...headers, 'Content-Type': 'application/octet-stream', Origin: origin }
      return (await fetch(`${proxy.url}/v1/sync/frames`, { method: 'POST', headers: begun })).status
    }
    expect([await status(proxy.url), await status('https://evil.example')]).toEqual([201, 403])
  })
})
