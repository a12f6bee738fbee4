/**
 * Estimates the server's time: the device clock, plus an offset if the two differ by more than network latency can
 * explain. The offset is stored, so that edits made before the next connection get plausible timestamps.
 */

import type { Host } from '@joinery/http-client/common'
import type { Store } from '@joinery/sync'
import type { LiveLimits } from '../common/limits.ts'
import { CLOCK_NAME, FIRST_OFFSET_NAME, NO_CONTACT } from '../local/records.ts'

export class ServerClock {
  readonly #host: Host
  readonly #toleranceMs: number
  #offsetMs = 0
  #store: Store | undefined
  #known = false
  /** Whether this device reached the server in an earlier run. */
  #hadContact = false
  /** The offset measured at first contact with the server. Timestamps from before then are off by this amount. */
  firstOffsetMs = 0

  constructor(host: Host, { clockToleranceMs }: LiveLimits) {
    this.#host = host
    this.#toleranceMs = clockToleranceMs
  }

  readonly nowMs = (): number => this.#host.nowMs() + this.#offsetMs

  /** Whether the clock was ever compared with the server's. */
  get isKnown(): boolean {
    return this.#known || this.#hadContact
  }

  /** Loads the stored offset, unless the server's time is known already, and saves future offsets in `store`. */
  async resume(store: Store): Promise<void> {
    this.#store = store
    const kept = await store.value(CLOCK_NAME)
    this.#hadContact = kept !== NO_CONTACT
    if (this.#hadContact) this.firstOffsetMs = Number((await store.value(FIRST_OFFSET_NAME)) ?? 0)
    if (this.#known) this.#keep()
    else if (this.#hadContact) this.#offsetMs = Number(kept ?? 0)
  }

  /** Updates the offset from the server's time, given in microseconds since 1970. */
  observe(serverMicros: number): void {
    const apart = Math.round(serverMicros / 1000 - this.#host.nowMs())
    const offsetMs = Math.abs(apart) <= this.#toleranceMs ? 0 : apart
    const isFirst = !this.isKnown
    this.#known = true
    if (isFirst) this.firstOffsetMs = offsetMs
    // Ignore differences that network latency can explain.
    const isSame =
      Math.abs(offsetMs - this.#offsetMs) <= this.#toleranceMs && (offsetMs === 0) === (this.#offsetMs === 0)
    if (!isSame) this.#offsetMs = offsetMs
    if (!isSame || isFirst) this.#keep()
  }

  /** Saves the offset on a best-effort basis. */
  #keep(): void {
    const store = this.#store
    if (!store) return
    const first = this.firstOffsetMs === 0 ? undefined : String(this.firstOffsetMs)
    // Write `CLOCK_NAME` last, because it marks the value under `FIRST_OFFSET_NAME` as valid.
    store
      .setValue(FIRST_OFFSET_NAME, first)
      .then(() => store.setValue(CLOCK_NAME, String(this.#offsetMs)))
      .catch(() => {
        // Ignore write errors: the offset stays in memory, and the next process measures it again when it connects.
      })
  }
}
