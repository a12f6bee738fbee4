import type { StoreIdentity } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { Connection } from './connection.ts'
import type { IndexedDbPlatform } from './platform.ts'

/** The number of renewals per lease period. A page that is waiting for the lease retries at the same rate. */
const renewals = 5

export interface LeaseOptions {
  readonly connection: Connection
  readonly platform: IndexedDbPlatform
  readonly leaseMs: number
  readonly wait: boolean
  readonly signal: AbortSignal | undefined
}

export interface Lease {
  readonly identity: StoreIdentity
  /** Releases the lease, so that the next owner need not wait for it to expire. Never rejects. */
  end(): Promise<void>
}

/**
 * Acquires an ownership lease and keeps renewing it, as a fallback for Web Locks. An owner that fails to renew in time
 * may be replaced, and detects this on its next write.
 */
export async function takeLease(options: LeaseOptions): Promise<Lease> {
  const { connection, platform, leaseMs } = options
  const identity = await firstFree(options)
  let stop = () => {}
  const renew = () => {
    const renewed = connection.renew(platform.nowMs() + leaseMs).catch(() => {
      // Ignore the error (a full disk, say): renewal is retried, and every write checks ownership anyway.
    })
    void renewed.then(schedule)
  }
  let ended = false
  const schedule = () => {
    if (!ended && !connection.lost) stop = platform.later(renew, leaseMs / renewals)
  }
  schedule()
  return {
    identity,
    async end() {
      ended = true
      stop()
      if (!connection.lost)
        await connection.renew(0).catch(() => {
          // Ignore the error: the lease will expire on its own.
        })
    },
  }
}

async function firstFree({ connection, platform, leaseMs, wait, signal }: LeaseOptions): Promise<StoreIdentity> {
  for (;;) {
    try {
      return await connection.take({ nowMs: platform.nowMs(), leaseMs })
    } catch (error) {
      const isLocked = error instanceof StoreError && error.code === 'STORE_LOCKED'
      if (!wait || !isLocked || connection.lost || signal?.aborted) throw error
    }
    await pause(platform, leaseMs / renewals, signal)
  }
}

function pause(platform: IndexedDbPlatform, delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    platform.later(resolve, delayMs)
    signal?.addEventListener('abort', () => resolve(), { once: true })
  })
}
