/** A gateway redirects requests. It must not take credentials to another origin, or pass a read off as a write. */
import { createServer, request as forward, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { systemFetch, systemHost } from '@joinery/http-client/common'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { readPart, sendPart } from '../../http-client/src/file-requests.ts'
import { openHttp } from '../src/fallback.ts'
import { createHttpClient, type HttpClient, type Mutation } from '../src/http.ts'
import { open } from './live/support.ts'
import { type ServerProcess, startServer } from './support/server-process.ts'

const ends: (() => Promise<void> | void)[] = []
let server: ServerProcess

beforeAll(async () => {
  server = await startServer()
})

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end()
})

afterAll(() => server.stop())

async function listen(listener: RequestListener): Promise<string> {
  const listening = createServer(listener)
  await new Promise<void>((resolve) => listening.listen(0, '127.0.0.1', resolve))
  ends.push(() => listening.close().closeAllConnections())
  return `http://127.0.0.1:${(listening.address() as AddressInfo).port}`
}

/** Serves the API under `/moved`, and sends everyone there, by default to the document that a request is about. */
function gateway(status: number, pathOf = (path: string) => path.replace(/\/ops\b.*/, '')): Promise<string> {
  return listen((request, answer) => {
    const { url = '', method, headers } = request
    if (!url.startsWith('/moved/')) return void answer.writeHead(status, { location: `/moved${pathOf(url)}` }).end()
    const forwarded = forward(server.url + url.slice('/moved'.length), { method, headers }, (response) =>
      response.pipe(answer.writeHead(response.statusCode ?? 502, response.headers)),
    )
    request.pipe(forwarded)
  })
}

async function clientAt(url: string, tenant: string, nodeId: string): Promise<HttpClient> {
  const client = await createHttpClient({ url, tenant, nodeId })
  ends.push(() => client.close())
  return client
}

const writes: readonly (readonly [string, (client: HttpClient) => Promise<Mutation>])[] = [
  ['PUT', (client) => client.put('list', 'orset', ['bread'])],
  ['POST', (client) => client.pushOps('list', 'orset', [{ type: 'add', elem: 'bread' }])],
  ['DELETE', (client) => client.remove('list')],
]
const cases = [301, 302, 303].flatMap((status) => writes.map(([method, write]) => ({ status, method, write })))

test.each(cases)('a $method that is answered with $status stays in the queue', async ({ status, method, write }) => {
  const tenant = `${method}-${status}`
  const direct = await clientAt(server.url, tenant, 'direct')
  await (await direct.pushOps('list', 'orset', [{ type: 'add', elem: 'milk' }])).saved()
  const client = await clientAt(await gateway(status), tenant, 'redirected')
  // Reads follow redirects.
  expect((await client.get('list')).value).toEqual(['milk'])
  await write(client)
  expect(await client.flush()).toMatchObject({
    pending: 1,
    lastError: { code: 'CLIENT_BAD_ANSWER', message: expect.stringContaining('redirect') },
  })
  expect((await direct.get('list')).value).toEqual(['milk'])
})

test.each([307, 308])('a write that is answered with %i, which keeps the method, is made', async (status) => {
  const client = await clientAt(await gateway(status, (path) => path), `kept-${status}`, 'redirected')
  await (await client.pushOps('list', 'orset', [{ type: 'add', elem: 'milk' }])).saved()
  expect((await (await clientAt(server.url, `kept-${status}`, 'direct')).get('list')).value).toEqual(['milk'])
})

test.each([301, 302, 303])('a deletion by a live client that is answered with %i fails', async (status) => {
  const tenant = `live-${status}`
  const direct = await clientAt(server.url, tenant, 'direct')
  await (await direct.pushOps('list', 'orset', [{ type: 'add', elem: 'milk' }])).saved()
  const client = open(await gateway(status), 'redirected', { tenant })
  ends.push(() => client.close())
  await expect(client.delete('list')).rejects.toMatchObject({ code: 'CLIENT_BAD_ANSWER' })
  expect((await direct.get('list')).value).toEqual(['milk'])
})

const caller = { tenant: 'acme', nodeId: 'redirected', apiKey: 'jk_secret' }
const transfer = { ...caller, fetch: systemFetch, host: systemHost, requestTimeoutMs: 60_000 }
const file = { document: 'list', hash: '0'.repeat(64), size: 1 }
/** Each sends a request with the API key, and returns its error. */
const senders: Record<string, (url: string) => Promise<unknown>> = {
  async 'a read'(url) {
    const client = await createHttpClient({ url, ...caller, limits: { readAttemptsMax: 1 } })
    ends.push(() => client.close())
    return client.get('list').catch((error) => error)
  },
  async 'a write'(url) {
    const client = await createHttpClient({ url, ...caller })
    ends.push(() => client.close())
    await client.put('list', 'orset', ['bread'])
    return (await client.flush()).lastError
  },
  'a download': (url) => readPart(file, { from: 0, to: 1 }, { url, ...transfer }).catch((error) => error),
  'an upload': (url) => sendPart(file, undefined, { url, ...transfer }).catch((error) => error),
  async 'a session over HTTP'(url) {
    const client = open(url, 'redirected', { auth: caller.apiKey, openSocket: openHttp })
    ends.push(() => client.close())
    await expect.poll(() => client.status.lastError).toBeDefined()
    return client.status.lastError
  },
}

test.each(Object.entries(senders))('%s does not follow a redirect to another origin', async (_, send) => {
  const received: unknown[] = []
  const other = await listen((request, answer) => {
    received.push(request.url)
    answer.writeHead(404).end()
  })
  const url = await listen((request, answer) => answer.writeHead(307, { location: other + request.url }).end())
  const error = await send(url)
  expect(received).toEqual([])
  expect(error).toMatchObject({ message: expect.stringMatching(/redirected|status 307/) })
})
