/** Discovers the other servers on the store and their addresses. */
import type { Scheduler, Store } from '@joinery/sync'
import { BEAT_MS, ServerBeats } from '../values/server-beats.ts'

/** The peer protocol version. Servers with different versions do not connect, and each stores its own writes. */
const VERSION = 2

interface Told {
  readonly version: number
  readonly name: string
  readonly address: string
}

export interface ServerListOptions {
  readonly store: Pick<Store, 'identity' | 'values' | 'setValue'>
  /** Name of this server. */
  readonly self: string
  /** The address at which peers can reach this server. */
  readonly address: string
  readonly scheduler: Scheduler
  readonly onFound: (server: string, address: string) => void
  readonly onGone: (server: string) => void
  /** Called after each successful refresh of the list. */
  readonly onRead: () => void
  readonly onWarning: (message: string, cause: unknown) => void
}

export class ServerList {
  readonly #options: ServerListOptions
  readonly #beats: ServerBeats<Told>
  #running: ReadonlySet<string> = new Set()
  #bySeat: ReadonlyMap<string, string> = new Map()
  #cancel: () => void = () => {}
  #beating: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(options: ServerListOptions) {
    const { store, self: name, address, scheduler } = options
    this.#options = options
    this.#beats = new ServerBeats({
      store,
      nowMs: () => scheduler.nowMs(),
      about: 'peers',
      own: () => (this.#isClosed ? undefined : { version: VERSION, name, address }),
    })
  }

  /** The names of the other running servers. */
  get running(): ReadonlySet<string> {
    return this.#running
  }

  /** The addresses of the other running servers, by name. */
  get addresses(): ReadonlyMap<string, string> {
    const running = this.#beats.others.filter(([, { name }]) => this.#running.has(name))
    return new Map(running.map(([, { name, address }]) => [name, address]))
  }

  /** Returns the name of the server that the store identifies as `seat`. */
  at(seat: string): string | undefined {
    return this.#bySeat.get(seat)
  }

  /** Periodically publishes this server's heartbeat and refreshes the list, until `close`. */
  start(): Promise<void> {
    this.#beating = this.#beat()
    return this.#beating
  }

  async #beat(): Promise<void> {
    await this.#beats.publish().catch((error: unknown) => this.#options.onWarning('could not send a heartbeat', error))
    await this.refresh()
    if (this.#isClosed) return
    this.#cancel = this.#options.scheduler.after(BEAT_MS, () => void this.start())
  }

  /** Rereads the list of running servers. Also called between heartbeats, when an unlisted server connects. */
  async refresh(): Promise<void> {
    const { onFound, onGone, onRead, onWarning } = this.#options
    try {
      await this.#beats.read()
    } catch (error) {
      onWarning('the list of servers could not be read', error)
      return
    }
    const before = this.#running
    const speaking = this.#beats.others.filter(([, { version }]) => version === VERSION)
    const found = speaking.map(([, told]) => told)
    this.#bySeat = new Map(speaking.map(([seat, { name }]) => [seat, name]))
    this.#running = new Set(found.map(({ name }) => name))
    for (const server of before) if (!this.#running.has(server)) onGone(server)
    for (const { name, address } of found) if (!before.has(name)) onFound(name, address)
    onRead()
  }

  /** Takes this server off the list. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancel()
    await this.#beating
    await this.#beats.end().catch((error: unknown) => this.#options.onWarning('could not leave the server list', error))
  }
}
