/** Communication between the tabs of an origin: direct and broadcast messages, locks, and close detection. */
import { randomName } from '../client/host.ts'
import { TabLocks } from './tab-locks.ts'

export interface TabsPlatform {
  /** The Web Locks API, used to elect the tab that owns the storage. */
  readonly locks: LockManager
  /** The constructor of the channel over which tabs exchange messages. */
  readonly BroadcastChannel: typeof BroadcastChannel
}

interface Message {
  readonly from: string
  /** The recipient tab, or undefined for a broadcast. */
  readonly to: string | undefined
  readonly topic: string
  readonly body: unknown
}

type Listener = (body: never, from: string) => void

/** The newest database format that this release can open. Each tab advertises its format by holding a named lock. */
export const STORAGE_FORMAT = 4

export class Bus extends TabLocks {
  /** Unique id of this tab. */
  readonly id: string = randomName()
  /** Tabs that cannot open the database: their claims to lead are ignored. */
  readonly displaced: Set<string> = new Set()
  /** The leader locks that this tab is waiting for, each with a function that steals the lock. */
  readonly candidacies: Map<string, () => Promise<void>> = new Map()
  readonly #channel: BroadcastChannel
  readonly #listeners = new Map<string, Listener>()
  readonly #alive: Promise<void>
  readonly #end = new AbortController()

  constructor(name: string, { locks, BroadcastChannel: Channel }: TabsPlatform) {
    super(name, locks)
    this.#channel = new Channel(this.name)
    this.#channel.onmessage = ({ data }) => this.#take(data as Message)
    const tab = `tab/${this.id}`
    this.#alive = Promise.all([this.hold(`format/${STORAGE_FORMAT}/${tab}`), this.hold(tab)]).then((releases) => {
      for (const release of releases.toReversed()) this.#end.signal.addEventListener('abort', release)
    })
  }

  /** Resolves when other tabs can see that this one is open. Rejects if the page is not allowed to use locks. */
  get alive(): Promise<void> {
    return this.#alive
  }

  /** Sets the listener for a topic, replacing any previous one. Returns a function that removes it. */
  on<B>(topic: string, listener: (body: B, from: string) => void): () => void {
    this.#listeners.set(topic, listener as Listener)
    return () => {
      if (this.#listeners.get(topic) === listener) this.#listeners.delete(topic)
    }
  }

  /** Sends a message to the tab `to`, or to all other tabs if `to` is omitted. */
  post(topic: string, body: unknown, to?: string): void {
    if (this.#end.signal.aborted) return
    const message: Message = { from: this.id, to, topic, body }
    this.#channel.postMessage(message)
  }

  /** Acquires a lock that `close()` releases if it is still held, since calls to other tabs hang once closed. */
  async holdWhileOpen(name: string): Promise<() => void> {
    const { signal } = this.#end
    const release = await this.hold(name, { signal })
    if (signal.aborted) release()
    signal.addEventListener('abort', release)
    return release
  }

  /** Returns a map from the name of each held exclusive lock to the id of the page that holds it. */
  async held(): Promise<Map<string, string | undefined>> {
    const prefix = `${this.name}/`
    const pages = new Map<string, string | undefined>()
    for (const { name, mode, clientId } of (await this.locks.query()).held ?? []) {
      if (mode === 'exclusive' && name?.startsWith(prefix)) pages.set(name.slice(prefix.length), clientId)
    }
    return pages
  }

  /** Calls `run` when another tab has closed or crashed. */
  whenGone(tab: string, run: () => void): void {
    this.whenFree(`tab/${tab}`, run)
  }

  whenFree(lock: string, run: () => void): void {
    const options = { mode: 'shared', signal: this.#end.signal } as const
    this.locks.request(`${this.name}/${lock}`, options, run).catch(() => {
      // Closing this tab aborts the wait.
    })
  }

  close(): void {
    this.#end.abort()
    this.#channel.close()
  }

  #take({ to, topic, body, from }: Message): void {
    if (to === undefined || to === this.id) this.#listeners.get(topic)?.(body as never, from)
  }
}
