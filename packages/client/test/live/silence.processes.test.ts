// Release test: starts many processes.
/** A network that goes away without a word, and comes back. */
import { defineSchema, pnCounter } from '@joinery/core'
import { systemHost } from '@joinery/http-client/common'
import { afterAll, afterEach, beforeAll, it, vi } from 'vitest'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { newOrigin } from './origin.ts'
import { open, until } from './support.ts'

const schema = defineSchema({ votes: pnCounter() })

/** Never fires timers of 5 s or more, so that no heartbeat can notice the silence in place of the tested event. */
const host: typeof systemHost = {
  ...systemHost,
  setTimer: (ms, run) => (ms < 5_000 ? systemHost.setTimer(ms, run) : () => {}),
}

let server: ServerProcess
let line: CuttableLine

beforeAll(async () => {
  server = await startServer()
  line = await startProxy(server.port)
})
afterEach(() => vi.unstubAllGlobals())
afterAll(async () => {
  await line.close()
  await server.stop()
})

/** What tells the client about the network, as a browser does. */
function stubPage(): EventTarget {
  const page = new EventTarget()
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page))
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page))
  return page
}

it('is noticed at once when the platform says that there is no network', async () => {
  const page = stubPage()
  const client = open(line.url, 'watch', { host })
  const doc = client.open('silent', schema)
  await until(() => doc.status.connection === 'live', 'live')
  line.silence()
  page.dispatchEvent(new Event('offline'))
  await until(() => doc.status.connection === 'offline', 'offline')
  line.restore()
  await client.close()
})

it('is replaced within 5 s when the platform says that there is a network again', async () => {
  const page = stubPage()
  const client = open(line.url, 'phone', { host })
  const doc = client.open('silent', schema)
  await until(() => doc.status.connection === 'live', 'live')
  line.silence()
  doc.change(({ votes }) => votes.increment(1))
  line.restore()
  page.dispatchEvent(new Event('online'))
  await doc.saved()
  await client.close()
})

it('an attempt to connect that leads nowhere is replaced by connectNow', async () => {
  line.silence()
  const { unanswered } = line
  const client = open(line.url, 'laptop', { host })
  const doc = client.open('silent', schema)
  await doc.ready
  doc.change(({ votes }) => votes.increment(1))
  await until(() => line.unanswered > unanswered)
  line.restore()
  client.connectNow()
  await doc.saved()
  await client.close()
})

it('is replaced for all tabs', async () => {
  const origin = newOrigin(line.url)
  const tabs = [origin.openTab(), origin.openTab(), origin.openTab()]
  const docs = tabs.map((tab, i) => tab.open(`silent-${i}`, schema))
  await until(() => docs.every(({ status }) => status.connection === 'live'), 'live')
  line.silence()
  for (const doc of docs) doc.change(({ votes }) => votes.increment(1))
  line.restore()
  for (const tab of tabs) tab.connectNow()
  await Promise.all(docs.map((doc) => doc.saved()))
  await origin.close()
})
