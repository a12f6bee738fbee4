/** Runs a task on request, throttled to a minimum interval, and periodically in between. */
import type { Scheduler } from '@joinery/sync'

export interface RecurringOptions {
  readonly scheduler: Scheduler
  /** Minimum interval between runs. */
  readonly msMin: number
  /** Maximum interval between runs after the first request. With `Infinity`, the task runs only on request. */
  readonly msMax: number
  readonly run: () => void
}

export class Recurring {
  readonly #options: RecurringOptions
  #ranMs = -Infinity
  #dueMs = Infinity
  #cancel: () => void = () => {}

  constructor(options: RecurringOptions) {
    this.#options = options
  }

  ask(): void {
    this.#at(Math.max(this.#options.scheduler.nowMs(), this.#ranMs + this.#options.msMin))
  }

  /** Cancels scheduled runs until `ask` is called again. */
  stop(): void {
    this.#cancel()
    this.#dueMs = Infinity
  }

  #at(dueMs: number): void {
    if (dueMs >= this.#dueMs) return
    this.#cancel()
    this.#dueMs = dueMs
    const { scheduler, msMax, run } = this.#options
    this.#cancel = scheduler.after(dueMs - scheduler.nowMs(), () => {
      this.#dueMs = Infinity
      this.#ranMs = scheduler.nowMs()
      this.#at(this.#ranMs + msMax)
      run()
    })
  }
}
