/**
 * In Safari, a page in the back/forward cache keeps its locks, which would block all other tabs. A page therefore
 * releases its locks when it is frozen, and reloads when it is restored because it missed the other tabs' messages.
 */
export interface PageLocks {
  readonly locks: LockManager
  /** Releases all held locks and aborts pending requests. */
  letGo(): void
}

/** Wraps a `LockManager` so that all locks acquired through it can be released at once. */
export function pageLocks(locks: LockManager): PageLocks {
  const left = new AbortController()
  const whenLeft = new Promise<void>((resolve) => left.signal.addEventListener('abort', () => resolve()))
  const request = (name: string, options: LockOptions, run: LockGrantedCallback<unknown>): Promise<unknown> => {
    const held: LockGrantedCallback<unknown> = (lock) => Promise.race([run(lock), whenLeft])
    // Web Locks does not allow `signal` together with these options, since such a request never waits.
    if (options.ifAvailable || options.steal) return locks.request(name, options, held)
    const waiting = new AbortController()
    for (const signal of [options.signal, left.signal]) {
      if (signal?.aborted === true) waiting.abort(signal.reason)
      signal?.addEventListener('abort', () => waiting.abort(signal.reason))
    }
    return locks.request(name, { ...options, signal: waiting.signal }, held)
  }
  return { locks: { request, query: () => locks.query() } as LockManager, letGo: () => left.abort() }
}

/** Calls `leave` when the page may enter the back/forward cache, and reloads the page when it is restored. */
export function whenPutAside(leave: () => void): void {
  addEventListener('pagehide', ({ persisted }) => {
    if (persisted) leave()
  })
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) location.reload()
  })
}
