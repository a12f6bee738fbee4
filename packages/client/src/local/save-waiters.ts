/** Callers that wait until the server has stored what was changed here. */
import { refusedError } from '../recovery/refused-error.ts'
import type { ParkedEdit } from './records.ts'

interface Waiter {
  readonly order: number
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

export class SaveWaiters {
  #waiting: Waiter[] = []
  /** Whether a caller was told that edits are parked. */
  #isReported = false

  /** Resolves when a change, and all before it, are stored; at once without one. */
  until(order: number | undefined): Promise<void> {
    if (order === undefined) return Promise.resolve()
    return new Promise((resolve, reject) => this.#waiting.push({ order, resolve, reject }))
  }

  /** For a caller that does not know its change yet. It is rejected with the others. */
  untilWoken(): Promise<void> {
    return this.until(-1)
  }

  wake(): void {
    this.settle(0)
  }

  /** @param oldest the oldest change that is not stored; by default all are. */
  settle(oldest: number = Number.POSITIVE_INFINITY): void {
    const done = this.#waiting.filter(({ order }) => order < oldest)
    this.#waiting = this.#waiting.filter(({ order }) => order >= oldest)
    for (const { resolve } of done) resolve()
  }

  reject(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  /** Rejects because edits were parked. Where no caller waits, `report` tells the next one. */
  rejectParked(error: Error): void {
    this.#isReported = this.#waiting.length > 0
    this.reject(error)
  }

  /**
   * Throws `CLIENT_REFUSED` where edits are parked and no caller was told. Only once: the document is without them, and what is changed in it
   * from then on is saved.
   * @param parked the first of them.
   */
  report(parked: ParkedEdit | undefined): void {
    if (parked === undefined || this.#isReported) return
    this.#isReported = true
    throw refusedError(parked)
  }
}
