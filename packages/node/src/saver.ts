/** Stores the latest value of a changing state, one write at a time, and retries after a failure. */
import type { NodeOptions } from './types.ts'

const RETRY_MS = 1_000

export class Saver {
  readonly #options: Pick<NodeOptions, 'scheduler' | 'observer'>
  readonly #save: () => Promise<void>
  #last: Promise<void> = Promise.resolve()
  /** The write that has not begun yet, and so will include further changes. */
  #next: Promise<void> | undefined
  #cancelRetry: () => void = () => {}
  #isStopped = false

  constructor(options: Pick<NodeOptions, 'scheduler' | 'observer'>, save: () => Promise<void>) {
    this.#options = options
    this.#save = save
  }

  /** Resolves when the present state is durable. A failure is also reported to the observer, so it may be ignored. */
  save(): Promise<void> {
    if (this.#isStopped) return this.#last
    if (this.#next !== undefined) return this.#next
    this.#cancelRetry()
    const next = this.#last.then(() => {
      this.#next = undefined
      return this.#save()
    })
    this.#next = next
    this.#last = next.catch((error: unknown) => {
      this.#options.observer?.storeFailed?.(error)
      this.#cancelRetry()
      if (!this.#isStopped) this.#cancelRetry = this.#options.scheduler.after(RETRY_MS, () => void this.save())
    })
    return next
  }

  /** Resolves when the requested writes have succeeded or failed. */
  idle(): Promise<void> {
    return this.#last
  }

  stop(): Promise<void> {
    this.#isStopped = true
    this.#cancelRetry()
    return this.#last
  }
}
