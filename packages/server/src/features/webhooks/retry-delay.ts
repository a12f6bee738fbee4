/** Computes retry delays: exponential backoff with jitter, or the receiver's `Retry-After` if that is longer. */
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import type { WebhookLimits } from './limits.ts'

/** Returns the delay before the next attempt. `failures` counts the consecutive failures before the latest one. */
export function retryDelayMs(failures: number, retryAfterMs: number | undefined, limits: WebhookLimits): number {
  const { redeliveryMsMin: minMs, redeliveryMsMax: maxMs, webhookRetryAfterMsMax } = limits
  const ownMs = equalJitter(backoffMs(failures, { minMs, maxMs }), (bound) => Math.floor(Math.random() * bound))
  return Math.max(ownMs, Math.min(retryAfterMs ?? 0, webhookRetryAfterMsMax))
}
