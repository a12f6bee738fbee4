/** Exponential backoff for storage and connection retries. */
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { ClientContext } from '../client/context.ts'
import type { LiveLimits } from '../client/limits.ts'
import { storageError } from './storage-error.ts'

export function storageWaitMs(limits: LiveLimits, failures: number): number {
  return backoffMs(failures, { minMs: limits.storageRetryMsMin, maxMs: limits.storageRetryMsMax })
}

/** Returns the reconnect delay, with jitter so that clients disconnected together do not return together. */
export function connectWaitMs({ host, limits }: Pick<ClientContext, 'host' | 'limits'>, failures: number): number {
  const waitMs = backoffMs(failures, { minMs: limits.connectRetryMsMin, maxMs: limits.connectRetryMsMax })
  return equalJitter(waitMs, (bound) => host.random() * bound)
}

/** Retries a storage operation until it succeeds. Throws a `ClientError` if it fails once `isOver` is true. */
export async function retryUntil(
  isOver: () => boolean,
  run: () => Promise<void>,
  { host, limits, onStorageError }: Pick<ClientContext, 'host' | 'limits' | 'onStorageError'>,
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
