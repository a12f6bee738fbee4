/** The browser APIs that the store uses. Tests and unusual environments can replace them. */
export interface IndexedDbPlatform {
  /** Opens the database. */
  readonly indexedDB: IDBFactory | undefined
  /** Web Locks. Unavailable in insecure contexts, where a lease in the database is used instead. */
  readonly locks: LockManager | undefined
  /** Used to request persistent storage. Unavailable in insecure contexts. */
  readonly storage: StorageManager | undefined
  /** Returns the current Unix time in milliseconds. Used only for leases. */
  readonly nowMs: () => number
  /** Schedules a one-time callback and returns a function that cancels it. Used only for leases. */
  readonly later: (run: () => void, delayMs: number) => () => void
}

/** Returns the browser's native APIs. */
export function browserPlatform(): IndexedDbPlatform {
  return {
    indexedDB: globalThis.indexedDB,
    locks: navigator.locks,
    storage: navigator.storage,
    nowMs: Date.now,
    later(run, delayMs) {
      const timer = setTimeout(run, delayMs)
      return () => clearTimeout(timer)
    },
  }
}
