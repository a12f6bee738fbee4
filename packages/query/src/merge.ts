/** Merges sorted results lazily, reading only one match ahead in each. */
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
    rise(heap, isBefore)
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
    sink(heap, isBefore)
  }
  return merged
}

type IsBefore = (a: Head, b: Head) => boolean

/** Sifts up the last element of a binary heap. */
function rise(heap: Head[], isBefore: IsBefore): void {
  for (let at = heap.length - 1; at > 0; ) {
    const parent = (at - 1) >>> 1
    if (!swapIf(heap, at, parent, isBefore)) return
    at = parent
  }
}

/** Sifts down the root of a binary heap. */
function sink(heap: Head[], isBefore: IsBefore): void {
  for (let at = 0; 2 * at + 1 < heap.length; ) {
    const left = 2 * at + 1
    const right = left + 1 < heap.length ? left + 1 : left
    const child = isBefore(heap[right] as Head, heap[left] as Head) ? right : left
    if (!swapIf(heap, child, at, isBefore)) return
    at = child
  }
}

function swapIf(heap: Head[], a: number, b: number, isBefore: IsBefore): boolean {
  const [first, second] = [heap[a] as Head, heap[b] as Head]
  if (!isBefore(first, second)) return false
  heap[a] = second
  heap[b] = first
  return true
}
