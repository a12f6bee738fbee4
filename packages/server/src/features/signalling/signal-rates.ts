/** Limits the signals of each connection, over all of its documents. */
import { type Scheduler, TokenBucket } from '@joinery/sync'
import { signallingLimits } from './limits.ts'

const { signalsPerSecondMax, signalsBurstMax } = signallingLimits
const REFILL_MS = (1000 * signalsBurstMax) / signalsPerSecondMax

export class SignalRates {
  readonly #scheduler: Scheduler
  /** Least recently used first. */
  readonly #buckets = new Map<string, { readonly bucket: TokenBucket; readonly usedMs: number }>()

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  admits(session: string): boolean {
    const nowMs = this.#scheduler.nowMs()
    for (const [name, { usedMs }] of this.#buckets) {
      if (nowMs - usedMs < REFILL_MS) break
      this.#buckets.delete(name)
    }
    const bucket = this.#buckets.get(session)?.bucket ?? new TokenBucket(signalsPerSecondMax, signalsBurstMax, nowMs)
    this.#buckets.delete(session)
    this.#buckets.set(session, { bucket, usedMs: nowMs })
    return bucket.take(nowMs) === 0
  }
}
