/** Tracks callers waiting for the server to store local changes. */
import { refusedError } from '../common/refused-error.ts'
import type { StashedEdit } from './records.ts'

interface Waiter {
  readonly order: number
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

export class SaveWaiters {
  #waiting: Waiter[] = []
  /** Whether stashed edits have been reported to a caller. */
  #isReported = false

  /** Resolves when all changes up to `order` are stored, or immediately if `order` is undefined. */
  until(order: number | undefined): Promise<void> {
    if (order === undefined) return Promise.resolve()
    return new Promise((resolve, reject) => this.#waiting.push({ order, resolve, reject }))
  }

  /** Waits for the next call to `wake`, `settle` or `reject`. For callers that have no change to wait for yet. */
  untilWoken(): Promise<void> {
    return this.until(-1)
  }

  wake(): void {
    this.settle(0)
  }

  /** Resolves the waiters for all changes before `oldest`, the oldest pending change. Default: all waiters. */
  settle(oldest: number = Infinity): void {
    const done = this.#waiting.filter(({ order }) => order < oldest)
    this.#waiting = this.#waiting.filter(({ order }) => order >= oldest)
    for (const { resolve } of done) resolve()
  }

  reject(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error)
  }

  /** Rejects all waiters because edits were stashed. If nobody is waiting, the next `report` call throws. */
  rejectStashed(error: Error): void {
    this.#isReported = this.#waiting.length > 0
    this.reject(error)
  }

  /**
   * Throws `CLIENT_REFUSED` if stashed edits have not been reported yet. They are reported only once, because they are
   * no longer in the document and do not affect later changes.
   * @param stashed the first stashed edit.
   */
  report(stashed: StashedEdit | undefined): void {
    if (!stashed || this.#isReported) return
    this.#isReported = true
    throw refusedError(stashed)
  }
}
