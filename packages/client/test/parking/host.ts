/** A real server behind `HibernatingSockets`, which the test parks and closes. Its clock can be fast-forwarded. */

import { randomBytes } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import { defineSchema, lww, text } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { onTestFinished, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import * as platform from '../../../server/src/cloudflare/sockets/platform.ts'
import { HibernatingSockets } from '../../../server/src/cloudflare/sockets.ts'
import * as sessions from '../../../server/src/http/sessions.ts'
import { createSyncServer, type SyncServer, type SyncServerOptions } from '../../../server/src/index.ts'
import { identityOf } from '../../../server/test/live/people.ts'
import { type SeededRandom, seededRandom } from '../../../testing/src/random.ts'
import type { Client, ClientOptions, DocOf } from '../../src/index.ts'
import { open, until } from '../live/support.ts'
import { discard } from '../support/discard.ts'
import { Wire } from './wire.ts'

export const schema = defineSchema({ body: text(), title: lww<string>() })
export type Note = DocOf<typeof schema>

export class Host {
  readonly wires: Wire[] = []
  readonly revoked = new Set<string>()
  readonly random: SeededRandom
  /** Sent with new connections. */
  cookie = randomBytes(8).toString('hex')
  options: SyncServerOptions = {}
  /** Whether a rule lets everybody write. Must be set before the first client connects. */
  isShared = false
  starts = 0
  sockets: HibernatingSockets
  readonly #store = memoryStore()
  #server: SyncServer | undefined
  #queue: Promise<unknown> = Promise.resolve()

  constructor(seed = 1) {
    this.random = seededRandom(seed)
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], shouldAdvanceTime: true, advanceTimeDelta: 2 })
    vi.spyOn(platform, 'answerPings').mockReturnValue()
    vi.spyOn(sessions, 'liveSessions')
    this.sockets = this.evict()
    onTestFinished(async () => {
      for (const { up } of this.wires) up.isHeld = true
      await this.#run(() => this.#stop())
      vi.useRealTimers().restoreAllMocks()
    })
  }

  /** Forgets everything but the sockets and their attachments. */
  evict(): HibernatingSockets {
    const state = { getWebSockets: () => this.wires, acceptWebSocket() {}, setWebSocketAutoResponse() {} }
    this.sockets = new HibernatingSockets(state)
    return this.sockets
  }

  /** The options of a client that reaches this host. */
  as(user: string): Partial<ClientOptions> {
    return {
      auth: user,
      openSocket: () => this.#connect().client,
      fetch: (url, init) => this.awake((server) => server.fetch(new Request(url, init)), init.method !== 'GET'),
    }
  }

  client(user: string, options: Partial<ClientOptions> = {}): Client {
    const client = open(closedUrl, user, { ...this.as(user), ...options })
    onTestFinished(() => discard(client))
    return client
  }

  tryToPark(): Promise<boolean> {
    return this.#run(async () => {
      const isParked = this.sockets.park()
      if (isParked) await this.#stop()
      return isParked
    })
  }

  /** Lets the clients settle, parks them, and evicts the object. */
  async sleep(): Promise<void> {
    await until(async () => {
      await this.pass(2)
      return Date.now() - this.sockets.lastActiveMs > 6_000 && this.tryToPark()
    })
    await this.pass(1)
    if (this.#server === undefined) this.evict()
    else await this.sleep()
  }

  async pass(seconds: number): Promise<void> {
    for (let step = 0; step < 50 * seconds; step += 1) {
      vi.advanceTimersByTime(20)
      await this.#queue
      await turn()
    }
  }

  awake<T>(use: (server: SyncServer) => T | Promise<T>, wakesClients = true): Promise<T> {
    return this.#run(async () => {
      this.#server ??= await this.#start()
      this.sockets.attach(vi.mocked(sessions.liveSessions).mock.results.at(-1)?.value)
      if (wakesClients) this.sockets.changed()
      return use(this.#server)
    })
  }

  #run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(task)
    this.#queue = result
    return result
  }

  async #start(): Promise<SyncServer> {
    this.starts += 1
    const server = await createSyncServer({
      ...this.options,
      store: this.#store,
      authenticate: ({ headers }, { key = '' }) =>
        !this.revoked.has(key) && !this.revoked.has(headers.get('cookie') ?? '') && identityOf(key),
    })
    if (this.isShared && this.starts === 1) await server.fetch(sharingRequest())
    return server
  }

  async #stop(): Promise<void> {
    await this.#server?.close()
    this.#server = undefined
  }

  #connect(): Wire {
    const wire: Wire = new Wire(
      this.random,
      (data) => this.sockets.ignores(wire, data) || this.awake(() => this.sockets.message(wire, data), false),
      () => this.awake(() => this.sockets.closed(wire), false),
    )
    void this.awake(() => {
      this.wires.push(wire)
      vi.spyOn(platform, 'upgrade').mockReturnValue({ socket: wire, response: new Response() })
      this.sockets.accept(new Request(closedUrl, { headers: { cookie: this.cookie } }))
      wire.emit('open')
    }, false)
    return wire
  }
}

/** Lets everybody join the documents of others. */
function sharingRequest(): Request {
  const headers = {
    'X-Tenant-ID': 'acme',
    'X-Node-ID': 'backend',
    'X-API-Key': 'backend',
    'Content-Type': 'application/json',
  }
  const body = JSON.stringify({ documents: '*', who: '*', role: 'writer' })
  return new Request(`${closedUrl}/v1/access/rules`, { method: 'PUT', headers, body })
}
