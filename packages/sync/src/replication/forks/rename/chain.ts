/**
 * The boundaries of an actor's recent changes: the last counter and chain check of each. Two histories of an actor are
 * identical up to their last shared boundary.
 */

import { firstWhere } from '@joinery/core/internal'
import type { Boundary } from '../../messages/boundaries.ts'

/** Returned by `Chain.at` for a dot that is within an actor's history but is not the end of a change. */
export const NO_BOUNDARY = -1

export class Chain {
  #counters: number[] = []
  #checks: number[] = []
  /** The end counter of the first change after the recorded boundaries, if known. */
  next: number | undefined
  readonly #max: number

  /** @param max the number of boundaries to remember. The oldest are forgotten first. */
  constructor(max: number) {
    this.#max = max
  }

  get length(): number {
    return this.#counters.length
  }

  get first(): number {
    return this.#counters[0] ?? 0
  }

  get last(): number {
    return this.#counters[this.#counters.length - 1] ?? 0
  }

  add(counter: number, check: number): void {
    this.#counters.push(counter)
    this.#checks.push(check)
    this.next = undefined
    // Trim in batches, because trimming copies both arrays.
    if (this.#counters.length < 2 * this.#max) return
    this.#counters = this.#counters.slice(-this.#max)
    this.#checks = this.#checks.slice(-this.#max)
  }

  /** Merges a peer's boundaries of the same history. If the two ranges do not overlap, keeps the later one. */
  join(others: readonly Boundary[]): void {
    const own = this.boundaries()
    const { next } = this
    const [first, last] = [others[0]?.counter ?? 0, others.at(-1)?.counter ?? 0]
    const isNewer = own.length === 0 || last > this.last
    const isApart = own.length === 0 || last < this.first || first > this.last
    if (isApart && !isNewer) return
    const before = others.filter(({ counter }) => counter < this.first)
    const after = others.filter(({ counter }) => counter > this.last)
    const joined = isApart ? others : [...before, ...own, ...after]
    this.#counters = []
    this.#checks = []
    for (const { counter, check } of joined) this.add(counter, check)
    this.next = isNewer ? undefined : next
  }

  /** Forgets all boundaries after a dot. */
  cut(counter: number): void {
    while (this.last > counter) {
      this.#counters.pop()
      this.#checks.pop()
    }
  }

  /** Returns the chain check at a dot, `NO_BOUNDARY` if no change ends there, or undefined if unknown. O(log n). */
  at(counter: number): number | undefined {
    if (this.length === 0 || counter < this.first || counter > this.last) return undefined
    const from = firstWhere(this.length - 1, (i) => (this.#counters[i] as number) >= counter)
    return this.#counters[from] === counter ? this.#checks[from] : NO_BOUNDARY
  }

  boundaries(): Boundary[] {
    const from = Math.max(0, this.length - this.#max)
    return this.#counters.slice(from).map((counter, i) => ({ counter, check: this.#checks[from + i] as number }))
  }
}
