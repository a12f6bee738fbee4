/**
 * Combines the indexes of the shards in the background, so that a query searches one index instead of 256. Only a query
 * starts this work, so it costs nothing at startup or on a node that only replicates.
 */
import { combineSections, isFragmented, type Table } from '@joinery/query'
import type { Scheduler } from '@joinery/sync'

/** The work is done in slices of this length, with equally long pauses. */
const SLICE_MS = 4
/** The pause after a table, as a multiple of the time it took. Under constant writes, a tenth of the time is used. */
const REST = 4

export class Combiner {
  readonly #table: Table
  readonly #scheduler: Scheduler
  #cancel: (() => void) | undefined
  /** The earliest time for the next run. Infinite during a run and after `stop`. */
  #nextMs = Number.NEGATIVE_INFINITY

  constructor(table: Table, scheduler: Scheduler) {
    this.#table = table
    this.#scheduler = scheduler
  }

  /** Starts a run if one is needed and due. */
  queried(): void {
    if (!isFragmented(this.#table)) return
    const nowMs = this.#scheduler.nowMs()
    if (nowMs < this.#nextMs) return
    this.#nextMs = Number.POSITIVE_INFINITY
    this.#schedule(combineSections(this.#table), nowMs)
  }

  stop(): void {
    this.#cancel?.()
    this.#nextMs = Number.POSITIVE_INFINITY
  }

  #schedule(steps: Iterator<void>, startMs: number): void {
    const scheduler = this.#scheduler
    this.#cancel = scheduler.after(SLICE_MS, () => {
      const endMs = scheduler.nowMs() + SLICE_MS
      let step = steps.next()
      while (!step.done && scheduler.nowMs() < endMs) step = steps.next()
      if (step.done) this.#nextMs = endMs + REST * (endMs - startMs)
      else this.#schedule(steps, startMs)
    })
  }
}
