/** A real server that can stall its commits and crash, and the lines to it. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { memoryStore } from '@joinery/storage/memory'
import type { Commit, Store } from '@joinery/sync'
import type { WebSocketLike } from '@joinery/transport/websocket'
import { pino } from 'pino'
import { expect } from 'vitest'
import { WebSocket } from 'ws'
import { createSyncServer, type Policy, type SyncServer } from '../../../../server/src/index.ts'
import { identityOf } from '../../../../server/test/live/people.ts'
import { finish } from './time.ts'

export class Line {
  isCut = false
  #socket: WebSocket | undefined

  readonly open = (url: string): WebSocketLike => {
    this.#socket = new WebSocket(url, { perMessageDeflate: false })
    if (this.isCut) this.#socket.terminate()
    return this.#socket as unknown as WebSocketLike
  }

  cut(): void {
    this.isCut = true
    this.#socket?.terminate()
  }

  /** Delays the server's messages until `restore`. */
  stall(): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.pause()
  }

  restore(): void {
    this.isCut = false
    if (this.#socket?.isPaused) this.#socket.resume()
  }
}

export class Server {
  url = ''
  readonly #disk = memoryStore()
  readonly #policy: Policy
  readonly #sockets: Duplex[] = []
  #sync: SyncServer | undefined
  #process = { isAlive: true }
  #stalled: (() => void)[] | undefined
  readonly #http = createServer().on('upgrade', (request, socket, head) => {
    this.#sockets.push(socket)
    if (this.#sync) this.#sync.upgrade(request, socket, head)
    else socket.destroy()
  })

  constructor(policy: Policy) {
    this.#policy = policy
  }

  get stalledCommits(): number {
    return this.#stalled?.length ?? 0
  }

  async listen(): Promise<void> {
    await once(this.#http.listen(0, '127.0.0.1'), 'listening')
    this.url = `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`
  }

  /** Restarts a crashed server, and lets a stalled one continue. */
  async resume(): Promise<void> {
    this.#release()
    this.#sync ??= await createSyncServer({
      store: this.#openStore(),
      logger: pino({ level: 'silent' }, { write() {} }),
      authenticate: (_, { key }) => key !== undefined && identityOf(key),
      policy: this.#policy,
      // A short log, so that devices catch up by snapshot.
      serviceLimits: { historyVersionsMin: 2, compactionMsMin: 1 },
    })
  }

  stall(): void {
    if (this.#sync) this.#stalled ??= []
  }

  /** Stalled commits are lost. */
  async crash(): Promise<void> {
    const sync = this.#sync
    this.#sync = undefined
    this.#process.isAlive = false
    for (const socket of this.#sockets.splice(0)) socket.destroy()
    this.#release()
    if (sync) await finish(sync.close())
  }

  async call(method: string, path: string, body?: object): Promise<void> {
    await this.resume()
    const headers = {
      'X-Tenant-ID': 'acme',
      'X-Node-ID': 'backend',
      'X-API-Key': 'backend',
      'Content-Type': 'application/json',
    }
    const request = new Request(`${this.url}/v1/${path}`, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    })
    const response = await finish((this.#sync as SyncServer).fetch(request))
    expect(response.ok, await response.text()).toBe(true)
  }

  async close(): Promise<void> {
    await this.crash()
    this.#http.close().closeAllConnections()
  }

  #release(): void {
    for (const proceed of this.#stalled ?? []) proceed()
    this.#stalled = undefined
  }

  #openStore(): Store {
    const process = { isAlive: true }
    this.#process = process
    const commit = async (commit: Commit) => {
      if (this.#stalled) await new Promise<void>((resolve) => this.#stalled?.push(resolve))
      if (!process.isAlive) throw new Error('the server has crashed')
      return this.#disk.commit(commit)
    }
    return new Proxy(this.#disk, {
      get(target, name) {
        if (name === 'commit') return commit
        if (name === 'close') return async () => {}
        const value: unknown = Reflect.get(target, name, target)
        return typeof value === 'function' ? value.bind(target) : value
      },
    })
  }
}
