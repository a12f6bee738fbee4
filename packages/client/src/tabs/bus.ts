/** The locks and channels that the tabs of one storage share. Their names change only with the storage's format. */
import type { TabChannel } from '../local/storage-provider.ts'

/** The browser APIs through which tabs coordinate. */
export interface TabsPlatform {
  /** The Web Locks API, which orders the writes of tabs. */
  readonly locks: LockManager
  /** The constructor of the channel over which tabs exchange messages. */
  readonly BroadcastChannel: typeof BroadcastChannel
}

type Release = () => void

/** Returns the name of the lock under which one user's copy of a document is read and written. */
export const logLock = (scope: string, id: string): string => `log/${JSON.stringify([scope, id])}`

export class Bus {
  readonly #prefix: string
  readonly #platform: TabsPlatform
  /** The locks, lock requests and channels that end with this object. */
  readonly #resources = new Set<Release>()
  readonly #held = new Set<string>()
  #isClosed = false

  /** @param name the name of the storage. */
  constructor(name: string, platform: TabsPlatform) {
    this.#prefix = `joinery-6:${name}/`
    this.#platform = platform
  }

  /** Acquires a lock. With `ifAvailable`, a busy lock yields undefined. Rejects if the bus is closed first. */
  hold(name: string, options?: { readonly mode: LockMode }): Promise<Release>
  hold(name: string, options: LockOptions): Promise<Release | undefined>
  hold(name: string, options: LockOptions = {}): Promise<Release | undefined> {
    return new Promise((resolve, reject) => {
      const request = new AbortController()
      const { signal } = request
      const end = this.#own(() => request.abort())
      const keep = async (lock: Lock | null): Promise<void> => {
        signal.throwIfAborted()
        if (lock === null) return resolve(undefined)
        if (lock.mode === 'exclusive') this.#held.add(name)
        resolve(end)
        await new Promise((released) => signal.addEventListener('abort', released))
        this.#held.delete(name)
      }
      // A request that never waits must not have a signal.
      const { locks } = this.#platform
      locks
        .request(this.#prefix + name, options.ifAvailable ? options : { signal, ...options }, keep)
        .catch(reject)
        .then(end)
    })
  }

  /** Returns whether no other tab holds a lock. Probes in shared mode, so that other probes do not count. */
  async isFree(name: string): Promise<boolean> {
    if (this.#held.has(name)) return true
    const release = await this.hold(name, { ifAvailable: true, mode: 'shared' })
    release?.()
    return release !== undefined
  }

  channel<M>(topic: string, listener: (message: M) => void): TabChannel<M> {
    const channel = new this.#platform.BroadcastChannel(this.#prefix + topic)
    channel.onmessage = ({ data }) => listener(data)
    const close = this.#own(() => channel.close())
    return { post: (message) => this.#resources.has(close) && channel.postMessage(message), close }
  }

  close(): void {
    this.#isClosed = true
    for (const release of this.#resources) release()
  }

  #own(end: Release): Release {
    const release = (): void => {
      if (this.#resources.delete(release)) end()
    }
    this.#resources.add(release)
    if (this.#isClosed) release()
    return release
  }
}
