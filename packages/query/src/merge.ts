/** Merges sorted results lazily, reading few matches ahead in each. */

import { siftDown, siftUp } from '@joinery/core/internal'
import { comparePlaces } from './entry.ts'
import type { Match } from './part.ts'

/** After this many consecutive matches from one result, as many more are tried with a single comparison. */
const STREAK = 4

class Head {
  readonly #rest: Iterator<Match>
  /** Matches that have been read but not merged. */
  readonly ahead: Match[] = []

  constructor(rest: Iterator<Match>) {
    this.#rest = rest
  }

  /** Reads ahead to the match at position `i`. Returns undefined if the result ends before it. */
  at(i: number): Match | undefined {
    while (this.ahead.length <= i) {
      const next = this.#rest.next()
      if (next.done) return undefined
      this.ahead.push(next.value)
    }
    return this.ahead[i]
  }
}

/** Returns the first `count` matches across all results. */
export function mergeSorted(results: readonly Iterator<Match>[], count: number, isDescending: boolean): Match[] {
  const precedes = (match: Match, other: Head | undefined): boolean =>
    other === undefined || comparePlaces(match.place, (other.ahead[0] as Match).place, isDescending) < 0
  const isBefore = (a: Head, b: Head): boolean => precedes(a.ahead[0] as Match, b)
  const heap: Head[] = []
  for (const rest of results) {
    const head = new Head(rest)
    if (head.at(0) === undefined) continue
    heap.push(head)
    siftUp(heap, isBefore)
  }
  const merged: Match[] = []
  for (let streak = 0, head = heap[0]; head !== undefined && merged.length < count; head = heap[0]) {
    const length = streak < STREAK ? 1 : Math.min(streak, count - merged.length)
    const last = length > 1 ? head.at(length - 1) : undefined
    const taken = last !== undefined && precedes(last, heap[1]) && precedes(last, heap[2]) ? length : 1
    for (let i = 0; i < taken; i += 1) merged.push(head.ahead.shift() as Match)
    if (head.at(0) === undefined) {
      heap[0] = heap.at(-1) as Head
      heap.pop()
    }
    siftDown(heap, isBefore)
    streak = heap[0] === head && taken === length ? streak + taken : 0
  }
  return merged
}
