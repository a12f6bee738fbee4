/**
 * A gateway that redirects a write has not made it: `fetch` would follow with a GET, whose answer looks like that to
 * the write.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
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

/** Sends everyone on to the server, by default to the document that a request is about. */
async function gateway(status: number, pathOf = (path: string) => path.replace(/\/ops\b.*/, '')): Promise<string> {
  const redirecting = createServer((request, answer) => {
    request.resume()
    answer.writeHead(status, { location: `${server.url}${pathOf(request.url ?? '')}` }).end()
  })
  await new Promise<void>((resolve) => redirecting.listen(0, '127.0.0.1', resolve))
  ends.push(() => redirecting.close().closeAllConnections())
  return `http://127.0.0.1:${(redirecting.address() as AddressInfo).port}`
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
