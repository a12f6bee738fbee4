/** Control flow for an engine without promises. */
import type { Context } from '../context.ts'
import { Timers } from '../timers.ts'

export class Delays {
  readonly #context: Context
  readonly #timers = new Timers<{ task: (() => void) | undefined }>()

  constructor(context: Context) {
    this.#context = context
  }

  get dueMs(): number {
    return this.#timers.dueMs
  }

  /** Schedules a task, and returns a function that cancels it. A delay of 0 runs it after the current input. */
  after(ms: number, task: () => void): () => void {
    const timer: { task: (() => void) | undefined } = { task }
    this.#timers.add(this.#context.nowMs + ms, timer)
    return () => {
      timer.task = undefined
    }
  }

  wake(): void {
    const { nowMs } = this.#context
    for (let timer = this.#timers.take(nowMs); timer !== undefined; timer = this.#timers.take(nowMs)) timer.task?.()
    // Each finished call leaves a cancelled timer, which would otherwise wake the engine.
    while (this.#timers.size > 0 && this.#timers.next?.task === undefined) this.#timers.take(Infinity)
  }
}

/** Starts a task for each item, and passes their results to `then` in order, like `Promise.all`. */
export function gather<T, R>(
  items: readonly T[],
  start: (item: T, done: (result: R) => void) => void,
  then: (results: R[]) => void,
): void {
  const results: R[] = []
  let left = items.length
  if (left === 0) then(results)
  for (const [i, item] of items.entries()) {
    start(item, (result) => {
      results[i] = result
      left -= 1
      if (left === 0) then(results)
    })
  }
}
