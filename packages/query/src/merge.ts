/** Merges sorted results lazily, reading only one match ahead in each. */

import { siftDown, siftUp } from '@joinery/core/internal'
import { comparePlaces } from './entry.ts'
import type { Match } from './part.ts'

interface Head {
  match: Match
  readonly rest: Iterator<Match>
}

/** Returns the first `count` matches across all results. */
export function mergeSorted(results: readonly Iterator<Match>[], count: number, isDescending: boolean): Match[] {
  const isBefore = (a: Head, b: Head): boolean => comparePlaces(a.match.place, b.match.place, isDescending) < 0
  const heap: Head[] = []
  for (const rest of results) {
    const first = rest.next()
    if (first.done) continue
    heap.push({ match: first.value, rest })
    siftUp(heap, isBefore)
  }
  const merged: Match[] = []
  while (merged.length < count) {
    const [head] = heap
    if (head === undefined) break
    merged.push(head.match)
    const next = head.rest.next()
    if (!next.done) head.match = next.value
    else {
      const last = heap.pop() as Head
      if (last === head) break
      heap[0] = last
    }
    siftDown(heap, isBefore)
  }
  return merged
}
