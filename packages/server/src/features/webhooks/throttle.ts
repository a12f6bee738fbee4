/** Slows a whole webhook down when its receiver reports overload, as Standard Webhooks recommends. */
import type { Delivery } from './courier.ts'
import type { WebhookLimits } from './limits.ts'
import { retryDelayMs } from './retry-delay.ts'

const OVERLOADED: ReadonlySet<number | undefined> = new Set([429, 502, 503, 504])

/** Minimum concurrency: one request for retries and one for new events, so that no document blocks the others. */
const REQUESTS_MIN = 2

export class Throttle {
  readonly #limits: WebhookLimits
  /** The number of pauses since an event was last accepted. */
  #pauses = 0
  /** How many requests may be in flight. */
  requestsMax: number
  /** Nothing is sent before this time. */
  pausedUntilMs = 0

  constructor(limits: WebhookLimits) {
    this.#limits = limits
    this.requestsMax = limits.deliveriesMax
  }

  accepted(): void {
    this.#pauses = 0
    this.requestsMax = Math.min(this.requestsMax + 1, this.#limits.deliveriesMax)
  }

  refused({ status, retryAfterMs }: Delivery, nowMs: number): void {
    if (!OVERLOADED.has(status)) return
    this.requestsMax = Math.min(this.requestsMax, Math.max(REQUESTS_MIN, Math.floor(this.requestsMax / 2)))
    // Do not pause for a 5xx response without Retry-After, because the error may affect only this document.
    if (status !== 429 && retryAfterMs === undefined) return
    // Refusals of concurrent requests count as a single pause.
    if (nowMs >= this.pausedUntilMs) this.#pauses += 1
    // An explicit Retry-After takes precedence over exponential backoff.
    const failures = retryAfterMs === undefined ? Math.max(0, this.#pauses - 1) : 0
    const delayMs = retryDelayMs(failures, retryAfterMs, this.#limits)
    this.pausedUntilMs = Math.max(this.pausedUntilMs, nowMs + delayMs)
  }
}
