/** The interval between comparisons. It doubles while no difference is found, and resets on any difference. */
import { backoffMs } from '../../backoff.ts'
import type { Context } from '../context.ts'

/** Number of matching comparisons needed before the interval grows, as other peers may still be behind. */
const EQUALS_MIN = 3

export class Interval {
  readonly #context: Context
  /** Number of consecutive comparisons that found no difference. */
  #equals = 0
  dueMs = 0

  constructor(context: Context) {
    this.#context = context
  }

  get #ms(): number {
    const { antiEntropyMinMs: minMs, antiEntropyMaxMs: maxMs } = this.#context.limits
    return backoffMs(Math.max(0, this.#equals - EQUALS_MIN), { minMs, maxMs })
  }

  /** Schedules the first comparison at a random time within the shortest interval. */
  start(): void {
    this.dueMs = this.#context.nowMs + this.#context.options.random(this.#ms)
  }

  /** Schedules the next comparison. Called when one starts. */
  next(): void {
    this.dueMs = this.#context.nowMs + this.#context.jitter(this.#ms)
  }

  /** Records a comparison that found no difference. Unanswered comparisons leave the interval unchanged. */
  equal(): void {
    this.#equals += 1
  }

  /** Returns to the shortest interval, after a new change or a detected difference. */
  reset(): void {
    const { antiEntropyMinMs } = this.#context.limits
    this.#equals = 0
    this.dueMs = Math.min(this.dueMs, this.#context.nowMs + this.#context.jitter(antiEntropyMinMs))
  }
}
