/** Waiting for conditions, and for earlier tasks. */
import type { Listeners } from '../common/listeners.ts'

/** Resolves when `condition` holds, checking it after each event. Rejects if it throws. */
export async function until(events: Listeners<[]>, condition: () => boolean): Promise<void> {
  while (!condition()) {
    await new Promise<void>((resolve) => {
      const stop = events.add(() => {
        stop()
        resolve()
      })
    })
  }
}

/** Runs tasks one after another. */
export class Serial {
  #last: Promise<unknown> = Promise.resolve()

  run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last.then(task, task)
    this.#last = result
    return result
  }
}
