/** Delays one-off events while clients resubscribe, or the event that wakes the object would reach nobody. */

const HOLD_MS_MAX = 3_000
const HELD_MAX = 200

export class HeldEvents {
  readonly #held: (() => void)[] = []
  /** The number of subscriptions that each woken session has yet to renew. */
  readonly #missing = new Map<string, number>()
  #timer: ReturnType<typeof setTimeout> | undefined

  /** False while clients resubscribe. Parking then would record too few subscriptions to wait for next time. */
  get isIdle(): boolean {
    return this.#held.length === 0 && this.#missing.size === 0
  }

  expect(session: string, subscriptions: number): void {
    if (subscriptions === 0) return
    this.#missing.set(session, subscriptions)
    this.#timer ??= setTimeout(() => this.release(), HOLD_MS_MAX)
  }

  synced(session: string): void {
    const missing = this.#missing.get(session) ?? 0
    if (missing > 1) this.#missing.set(session, missing - 1)
    // Deferred, because the caller is in the middle of sending.
    else if (this.#missing.delete(session) && this.#missing.size === 0) queueMicrotask(() => this.release())
  }

  add(deliver: () => void): void {
    this.#held.push(deliver)
    if (this.#missing.size === 0 || this.#held.length >= HELD_MAX) this.release()
  }

  release(): void {
    if (this.#timer !== undefined) clearTimeout(this.#timer)
    this.#timer = undefined
    this.#missing.clear()
    for (const deliver of this.#held.splice(0)) deliver()
  }
}
