/** Retry delays: exponential back-off with full jitter, added to the server's `Retry-After`. */
import { backoffMs } from '@joinery/sync/backoff'
import type { Host } from '../host.ts'
import type { ClientLimits } from '../limits.ts'

/**
 * @param failures the number of consecutive failed attempts, at least 1.
 * @param retryAfterMs the delay requested by the server, if any.
 */
export function retryWaitMs(
  failures: number,
  retryAfterMs: number | undefined,
  { host, limits }: { readonly host: Host; readonly limits: ClientLimits },
): number {
  const { backoffMsMin: minMs, backoffMsMax: maxMs, retryAfterMsMax } = limits
  const jitter = Math.floor(host.random() * backoffMs(failures - 1, { minMs, maxMs }))
  // Add jitter, so that clients given the same `Retry-After` do not all retry at once.
  return retryAfterMs === undefined ? jitter : Math.min(retryAfterMs, retryAfterMsMax) + jitter
}
