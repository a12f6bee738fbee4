/**
 * The server's time, as far as it is known: the clock of the device, corrected where the server's differs by more than a slow network
 * explains. The correction is stored, so that edits before the next connection get believable times.
 */

import type { Host } from '@joinery/http-client/common'
import type { Store } from '@joinery/sync'
import type { LiveLimits } from '../limits.ts'
import { CLOCK_NAME, FIRST_OFFSET_NAME, NO_CONTACT } from '../local/records.ts'

export class ServerClock {
  readonly #host: Host
  readonly #toleranceMs: number
  #offsetMs = 0
  #store: Store | undefined
  #known = false
  /** Whether the client was connected before, in an earlier process. */
  #hadContact = false
  #firstOffsetMs = 0

  constructor(host: Host, { clockToleranceMs }: LiveLimits) {
    this.#host = host
    this.#toleranceMs = clockToleranceMs
  }

  readonly nowMs = (): number => this.#host.nowMs() + this.#offsetMs

  /** Whether the clock was ever compared with the server's. */
  get isKnown(): boolean {
    return this.#known || this.#hadContact
  }

  /** By how much the clock was wrong when it was first compared with the server's: what was changed before that has such times. */
  get firstOffsetMs(): number {
    return this.#firstOffsetMs
  }

  /** Reads the correction from this store, and keeps it there from now on. */
  resume(store: Store): Promise<void> {
    this.#store = store
    return this.read(store)
  }

  /** Reads the stored correction, unless the server was faster. */
  async read(store: Pick<Store, 'value'>): Promise<void> {
    const kept = await store.value(CLOCK_NAME)
    this.#hadContact = kept !== NO_CONTACT
    if (this.#hadContact) this.#firstOffsetMs = Number((await store.value(FIRST_OFFSET_NAME)) ?? 0)
    if (this.#known) this.#keep()
    else if (this.#hadContact) this.#offsetMs = Number(kept ?? 0)
  }

  /** Takes the server's time, microseconds since 1970. */
  observe(serverMicros: number): void {
    const apart = Math.round(serverMicros / 1000 - this.#host.nowMs())
    const offsetMs = Math.abs(apart) <= this.#toleranceMs ? 0 : apart
    const isFirst = !this.isKnown
    this.#known = true
    if (isFirst) this.#firstOffsetMs = offsetMs
    // Differences within the time that frames travel do not count.
    const isSame =
      Math.abs(offsetMs - this.#offsetMs) <= this.#toleranceMs && (offsetMs === 0) === (this.#offsetMs === 0)
    if (!isSame) this.#offsetMs = offsetMs
    if (!isSame || isFirst) this.#keep()
  }

  /** A correction that is lost is made again at the next connection. */
  #keep(): void {
    const store = this.#store
    if (store === undefined) return
    const first = this.#firstOffsetMs === 0 ? undefined : String(this.#firstOffsetMs)
    // In this order: the second value says that the first one is valid.
    store
      .setValue(FIRST_OFFSET_NAME, first)
      .then(() => store.setValue(CLOCK_NAME, String(this.#offsetMs)))
      .catch(() => {
        // The correction stays in memory, and the next process measures it again when it connects.
      })
  }
}
