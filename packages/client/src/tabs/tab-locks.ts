/** Locks shared by all tabs that use the same storage. */
export class TabLocks {
  protected readonly name: string
  protected readonly locks: LockManager

  /** @param name the name of the storage. */
  constructor(name: string, locks: LockManager) {
    this.name = `joinery-tabs:${name}`
    this.locks = locks
  }

  /** Acquires a lock and returns a function that releases it. With `ifAvailable`, a busy lock yields undefined. */
  hold(name: string): Promise<() => void>
  hold(name: string, options: LockOptions & { readonly ifAvailable: true }): Promise<(() => void) | undefined>
  hold(name: string, options: { readonly signal: AbortSignal } | { readonly steal: true }): Promise<() => void>
  hold(name: string, options: LockOptions = {}): Promise<(() => void) | undefined> {
    return new Promise((resolve, reject) => {
      this.locks
        .request(`${this.name}/${name}`, options, (lock) => {
          if (lock === null) return resolve(undefined)
          return new Promise<void>((release) => resolve(release))
        })
        .catch(reject)
    })
  }

  /** Probes a lock in shared mode, so that concurrent probes do not count as holders. */
  async isFree(name: string): Promise<boolean> {
    const release = await this.hold(name, { ifAvailable: true, mode: 'shared' })
    release?.()
    return release !== undefined
  }
}

/** Returns the bus topic for one user's copy of a document. */
export function topicOf(scope: string, id: string): string {
  return `doc/${JSON.stringify([scope, id])}`
}
