// Release test: opens many pages.
/**
 * A page of an origin that the server does not list: browsers say nothing about why it is refused, so the server does.
 */
import { afterEach, expect, it } from 'vitest'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { sdkPages } from './pages.ts'

const { started, pageUrl } = sdkPages()
let server: ServerProcess
afterEach(() => server.stop())

it.each([
  ['WebSocket', false],
  ['plain requests', true],
])('the client learns over %s that its origin is not listed, and connects once it is', async (_, overHttp) => {
  const origin = new URL(pageUrl()).origin
  server = await startServer()
  const name = `origin-${overHttp}`
  const tab = await started({ url: server.url, nodeId: name, database: name, id: name, overHttp })
  const { error, reason } = await tab.until(({ connection }) => connection === 'offline', 'refused')
  expect({ error, reason }).toEqual({
    error: 'CLIENT_OFFLINE',
    reason: `pages of this origin have no access: start the server with --allow-origin ${origin}`,
  })
  await server.stop()
  server = await startServer('memory:', server.port, ['--allow-origin', origin])
  await tab.until(({ connection }) => connection === 'live', 'connected')
})
