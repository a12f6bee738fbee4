/** Exponential backoff for storage and connection retries. */
import type { Host } from '@joinery/http-client/common'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { LiveLimits } from '../client/limits.ts'

export interface Timing {
  readonly host: Host
  readonly limits: LiveLimits
}

import { storageError } from './storage-error.ts'

export function storageWaitMs(limits: LiveLimits, failures: number): number {
  return backoffMs(failures, { minMs: limits.storageRetryMsMin, maxMs: limits.storageRetryMsMax })
}

/** Returns the reconnect delay, with jitter so that clients disconnected together do not return together. */
export function connectWaitMs({ host, limits }: Timing, failures: number): number {
  const waitMs = backoffMs(failures, { minMs: limits.connectRetryMsMin, maxMs: limits.connectRetryMsMax })
  return equalJitter(waitMs, (bound) => host.random() * bound)
}

/** Retries a storage operation until it succeeds. Once `isOver` returns true, a failure throws a `ClientError`. */
export async function retryUntil(
  isOver: () => boolean,
  run: () => Promise<void>,
  { host, limits, onStorageError }: Timing & { readonly onStorageError: (error: unknown) => void },
): Promise<void> {
  for (let failures = 0; ; failures += 1) {
    try {
      await run()
      if (failures > 0) onStorageError(undefined)
      return
    } catch (error) {
      if (isOver()) throw storageError(error)
      onStorageError(error)
      await new Promise<void>((resolve) => host.setTimer(storageWaitMs(limits, failures), resolve))
    }
  }
}
