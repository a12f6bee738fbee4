/** Runs one round of storage work at a time, and repeats a failed round until it succeeds or is given up. */
import { storageWaitMs, type Timing } from './retry.ts'

export interface WriteContext extends Timing {
  /** Called when a round fails, and with undefined once that is resolved. */
  readonly onStorageError: (error: unknown) => void
}

export class WriteLoop {
  /** While `closing`, only edits are retried. Once `abandoned`, they have one more attempt. */
  state: 'open' | 'closing' | 'abandoned' = 'open'
  /** The number of rounds that have failed since the last successful one. */
  failures = 0
  running: Promise<void> | undefined
  /** Ends the pause after a failure. */
  wake: (() => void) | undefined
  readonly #context: WriteContext
  /** Does everything that is outstanding. */
  readonly #round: () => Promise<void>
  /** Whether local edits would be lost without another round. */
  readonly #hasEdits: (() => boolean) | undefined
  readonly #waiting: (() => void)[] = []

  constructor(context: WriteContext, round: () => Promise<void>, hasEdits?: () => boolean) {
    this.#context = context
    this.#round = round
    this.#hasEdits = hasEdits
  }

  /** Resolves when a round that began after this call has succeeded. */
  request(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve)
      this.running ??= this.#run()
    })
  }

  end(state: 'closing' | 'abandoned'): void {
    if (this.state !== 'abandoned') this.state = state
    this.wake?.()
  }

  async #run(): Promise<void> {
    const { onStorageError: onError } = this.#context
    // Wait a microtask, so that changes made synchronously are written in one commit.
    await Promise.resolve()
    while (this.#waiting.length > 0) {
      const { length } = this.#waiting
      const isLast = this.state === 'abandoned'
      try {
        await this.#round()
        for (const resolve of this.#waiting.splice(0, length)) resolve()
        if (this.failures > 0) onError(undefined)
        this.failures = 0
      } catch (error) {
        this.failures += 1
        onError(error)
        if (isLast) break
        if (this.state !== 'open' && !this.#hasEdits?.()) {
          onError(undefined)
          break
        }
        if (this.state !== 'abandoned') await this.#pause()
      }
    }
    this.running = undefined
  }

  #pause(): Promise<void> {
    const { host, limits } = this.#context
    return new Promise((resolve) => {
      const cancel = host.setTimer(storageWaitMs(limits, this.failures - 1), resolve)
      this.wake = () => {
        cancel()
        resolve()
      }
    })
  }
}
