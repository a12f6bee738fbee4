/** Exponential backoff for storage and connection retries. */
import type { Host } from '@joinery/http-client/common'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { LiveLimits } from '../common/limits.ts'

export interface Timing {
  readonly host: Host
  readonly limits: LiveLimits
}

export function storageWaitMs(limits: LiveLimits, failures: number): number {
  return backoffMs(failures, { minMs: limits.storageRetryMsMin, maxMs: limits.storageRetryMsMax })
}

/** Returns the reconnect delay, with jitter so that clients disconnected together do not return together. */
export function connectWaitMs({ host, limits }: Timing, failures: number): number {
  const waitMs = backoffMs(failures, { minMs: limits.connectRetryMsMin, maxMs: limits.connectRetryMsMax })
  return equalJitter(waitMs, (bound) => host.random() * bound)
}
