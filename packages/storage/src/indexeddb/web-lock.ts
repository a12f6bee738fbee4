import { StoreError } from '@joinery/sync/internal/store'

/** An exclusive lock on the store. */
export interface Hold {
  release(): void
  /** Called if another script steals the lock. */
  onStolen?: () => void
  isStolen: boolean
}

export interface LockOptions {
  readonly locks: LockManager
  readonly name: string
  /** Whether to wait for the current owner instead of rejecting with `STORE_LOCKED`. */
  readonly wait: boolean
  /** Aborts the wait, rejecting with `STORE_LOCKED`. */
  readonly signal: AbortSignal | undefined
}

/** Acquires the database's Web Lock. The browser releases it when the page closes or crashes. */
export function holdLock({ locks, name, wait, signal }: LockOptions): Promise<Hold> {
  return new Promise((resolve, reject) => {
    let hold: Hold | undefined
    const options = wait ? (signal ? { signal } : {}) : { ifAvailable: true }
    const held = locks.request(`joinery:${name}`, options, (lock) => {
      if (!lock) throw new StoreError('STORE_LOCKED', 'another page has the store open')
      return new Promise<void>((release) => {
        hold = { release, isStolen: false }
        resolve(hold)
      })
    })
    held.catch((error) => {
      if (hold) {
        hold.isStolen = true
        hold.onStolen?.()
      } else if (signal?.aborted)
        reject(new StoreError('STORE_LOCKED', 'gave up waiting for the store lock', { cause: error }))
      else reject(error)
    })
  })
}
