/** Connects the tabs of an origin: messages to one tab or to all, locks, and notice when a tab has gone. */
import { randomName } from '../host.ts'
import { TabLocks } from './tab-locks.ts'

export interface TabsPlatform {
  readonly locks: LockManager
  readonly BroadcastChannel: typeof BroadcastChannel
}

interface Message {
  readonly from: string
  /** Undefined: all tabs. */
  readonly to: string | undefined
  readonly topic: string
  readonly body: unknown
}

type Listener = (body: never, from: string) => void

/** The newest format of the database that this release opens. Each tab declares it with a lock. */
export const STORAGE_FORMAT = 4

export class Bus extends TabLocks {
  /** Names this tab among the others. */
  readonly id: string = randomName()
  /** Tabs that cannot open the database: their claims to lead are ignored. */
  readonly displaced: Set<string> = new Set()
  /** The locks of the roles that this tab waits for, each with a function that takes it from its holder. */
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

  /** Resolves when other tabs can see that this one is open. Rejects where the page may not use locks. */
  get alive(): Promise<void> {
    return this.#alive
  }

  /** A topic has one listener, the last that was set. Answers a function that removes it. */
  on<B>(topic: string, listener: (body: B, from: string) => void): () => void {
    this.#listeners.set(topic, listener as Listener)
    return () => {
      if (this.#listeners.get(topic) === listener) this.#listeners.delete(topic)
    }
  }

  /** To one tab, or to all others. */
  post(topic: string, body: unknown, to?: string): void {
    if (this.#end.signal.aborted) return
    const message: Message = { from: this.id, to, topic, body }
    this.#channel.postMessage(message)
  }

  /** Waits for a lock that closing releases too: the holder's calls to other tabs are never answered then. */
  async holdWhileOpen(name: string): Promise<() => void> {
    const { signal } = this.#end
    const release = await this.hold(name, { signal })
    if (signal.aborted) release()
    signal.addEventListener('abort', release)
    return release
  }

  /** The exclusive locks that tabs hold, each with the id of its page. */
  async held(): Promise<Map<string, string | undefined>> {
    const prefix = `${this.name}/`
    const pages = new Map<string, string | undefined>()
    for (const { name, mode, clientId } of (await this.locks.query()).held ?? []) {
      if (mode === 'exclusive' && name?.startsWith(prefix)) pages.set(name.slice(prefix.length), clientId)
    }
    return pages
  }

  /** Calls back when another tab has gone, however it ended. */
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
