/**
 * Many clients while three connected servers are restarted one after the other, as in an upgrade: the next one when all
 * clients are back.
 */
import { randomBytes } from 'node:crypto'
import { openSocket } from '../../packages/client/dist/node.js'
import { defineSchema, lww } from '../../packages/core/dist/index.js'
import { newActor } from '../../packages/core/dist/system.js'
import { ClientSession } from '../../packages/sync/dist/index.js'
import { connectWebSocket } from '../../packages/transport/dist/websocket.js'
import { percentile } from '../lib/statistics.mjs'
import { withServers } from './servers.mjs'

const SERVERS = 3
const CLIENTS_PER_DOCUMENT = 10
const CONNECTING_AT_ONCE = 200
/** Clients that write, and measure how long that takes. */
const WRITERS = 60
const WRITE_MS = 250
const WINDOW_MS = 1_000
/** The first writes make documents and connections, and are not counted. */
const SETTLING_MS = 3_000
const LIVE_MS_MAX = 60_000

const schema = defineSchema({ value: lww() })
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

const scheduler = {
  nowMs: () => Date.now(),
  after(ms, task) {
    const timer = setTimeout(task, ms)
    return () => clearTimeout(timer)
  },
  soon: (task) => void setImmediate(task),
}

/** A session of one document. Each attempt to connect goes to the next server, as through a load balancer. */
function connect(i, servers) {
  const node = `client-${i}`
  const session = new ClientSession({ tenant: 'bench', node, agent: 'bench', scheduler, random: Math.random })
  let attempts = i
  const open = () => {
    attempts += 1
    return openSocket(`${servers[attempts % SERVERS].url.replace('http', 'ws')}/v1/sync`)
  }
  const connection = connectWebSocket({ url: '', session, scheduler, open })
  const id = `plan-${Math.floor(i / CLIENTS_PER_DOCUMENT)}`
  const newIncarnation = () => randomBytes(16).toString('base64url')
  const followed = session.follow({ id, type: 'doc', actor: newActor(node), schema, newIncarnation })
  return { session, followed, close: () => connection.close() }
}

async function connectAll(count, servers) {
  const clients = []
  const numbers = Array.from({ length: count }, (_, i) => i)
  const isFirst = (i) => i % CLIENTS_PER_DOCUMENT === 0
  // The first begins the document, which the others find.
  for (const group of [numbers.filter(isFirst), numbers.filter((i) => !isFirst(i))]) {
    for (let at = 0; at < group.length; at += CONNECTING_AT_ONCE) {
      await Promise.all(
        group.slice(at, at + CONNECTING_AT_ONCE).map(async (i) => {
          const client = connect(i, servers)
          clients[i] = client
          await client.followed.opened()
          if (isFirst(i)) client.followed.doc.change((root) => root.value.set(0))
          await client.followed.saved()
        }),
      )
    }
  }
  return clients
}

/** Writes again and again; answers how long each write took, with its end. */
async function writing(clients, isDone) {
  const writes = []
  const every = Math.floor(clients.length / WRITERS)
  const work = Array.from({ length: WRITERS }, async (_, i) => {
    const { followed } = clients[i * every]
    await pause((WRITE_MS * i) / WRITERS)
    while (!isDone()) {
      const began = performance.now()
      followed.doc.change((root) => root.value.set(began))
      await followed.saved()
      writes.push({ ms: performance.now() - began, at: performance.now() })
      await pause(WRITE_MS)
    }
  })
  await Promise.all(work)
  return writes
}

async function allLive(clients) {
  const until = performance.now() + LIVE_MS_MAX
  const isLive = ({ session, followed }) => session.online && followed.state === 'live'
  while (!clients.every(isLive)) {
    if (performance.now() > until) throw new Error(`${clients.filter((each) => !isLive(each)).length} are not back`)
    await pause(10)
  }
}

/** The highest p99 of all seconds. */
function worstSecond(writes) {
  const seconds = new Map()
  for (const write of writes) {
    const second = Math.floor(write.at / WINDOW_MS)
    seconds.set(second, [...(seconds.get(second) ?? []), write])
  }
  return Math.max(
    ...[...seconds.values()].map((each) =>
      percentile(
        each.map(({ ms }) => ms),
        0.99,
      ),
    ),
  )
}

const restart = (count) => ({
  name: `restart.${count}`,
  run: () =>
    withServers(SERVERS, async (servers, { restart }) => {
      const clients = await connectAll(count, servers)
      let isDone = false
      const writes = writing(clients, () => isDone)
      await pause(SETTLING_MS)
      const settled = performance.now()
      await pause(2 * WINDOW_MS)
      const began = performance.now()
      const times = []
      for (let i = 0; i < SERVERS; i += 1) {
        const stopped = performance.now()
        await restart(i)
        await allLive(clients)
        times.push(performance.now() - stopped)
      }
      isDone = true
      const all = await writes
      for (const { close } of clients) close()
      return [
        // From the stop of a server until all clients are connected and up to date.
        { metric: 'all-live', value: Math.max(...times) / 1000, unit: 's', runs: SERVERS },
        {
          metric: 'before:p99',
          value: worstSecond(all.filter(({ at }) => at >= settled && at < began)),
          unit: 'ms',
          runs: 1,
        },
        { metric: 'worst:p99', value: worstSecond(all.filter(({ at }) => at >= began)), unit: 'ms', runs: 1 },
        {
          metric: 'median',
          value: percentile(
            all.map(({ ms }) => ms),
            0.5,
          ),
          unit: 'ms',
          runs: 1,
        },
      ]
    }),
})

export const restarts = [restart(500), restart(5_000)]
