import { Timers } from '@joinery/sync/internal'

/** More tasks than this at the same virtual time indicate an infinite loop. */
const AT_ONCE_MAX = 100_000

/** A virtual-time scheduler. Tasks run in time order, with ties in the order in which they were scheduled. */
export class Schedule {
  /** The current virtual time, which starts at 0. */
  nowMs = 0
  readonly #timers = new Timers<() => void>()
  /** The number of tasks run since virtual time last advanced. */
  #standing = 0

  /** Whether no task is waiting. */
  get isEmpty(): boolean {
    return this.#timers.size === 0
  }

  /** Schedules a task `ms` of virtual time from now. */
  after(ms: number, run: () => void): void {
    this.at(this.nowMs + ms, run)
  }

  /** Schedules a task at a virtual time. A time in the past counts as now. */
  at(atMs: number, run: () => void): void {
    this.#timers.add(Math.max(atMs, this.nowMs), run)
  }

  /** Runs all tasks that are due by `endMs`, and returns how many ran. */
  runUntil(endMs: number): number {
    let count = 0
    while (!this.isEmpty && this.#timers.dueMs <= endMs) {
      const atMs = this.#timers.dueMs
      this.#standing = atMs > this.nowMs ? 0 : this.#standing + 1
      if (this.#standing > AT_ONCE_MAX) throw new Error(`infinite loop: virtual time stands still at ${this.nowMs} ms`)
      this.nowMs = atMs
      this.#timers.take(atMs)?.()
      count += 1
    }
    this.nowMs = Math.max(this.nowMs, endMs)
    return count
  }
}
