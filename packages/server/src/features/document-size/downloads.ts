/** Limits the catch-up payloads that are being sent. Each stays in memory until its client has received it. */
import { type CatchUp, SessionRefusal } from '@joinery/sync'
import type { Bounds } from './bounds.ts'

const RETRY_MS = 1_000

export class Downloads {
  readonly #bounds: Bounds
  readonly #active = new Set<CatchUp>()

  constructor(bounds: Bounds) {
    this.#bounds = bounds
  }

  begin(catchUp: CatchUp): CatchUp {
    if (catchUp.payload.length <= this.#bounds.concurrentWeightMax) return catchUp
    // Clients that join together share a payload.
    const payloads = [...new Set([catchUp, ...this.#active].map(({ payload }) => payload))]
    if (payloads.length > 1 && payloads.reduce((sum, { length }) => sum + length, 0) > this.#bounds.loadable.bytes) {
      throw new SessionRefusal('unavailable', 'other large documents are being sent', { retryAfterMs: RETRY_MS })
    }
    const download: CatchUp = { ...catchUp, release: () => void this.#active.delete(download) }
    this.#active.add(download)
    return download
  }
}
