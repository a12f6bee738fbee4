/** Finds the elements that keep their order, so that only the others need to move. */
import { firstWhere } from '../lists.ts'

/** Returns the indices of a longest subsequence whose former indices ascend. O(n log n). */
export function unmoved(origins: readonly ({ readonly from: number } | undefined)[]): number[] {
  const ends: number[] = []
  const previous: (number | undefined)[] = []
  for (const [to, origin] of origins.entries()) {
    if (!origin) continue
    const length = firstWhere(ends.length, (i) => (origins[ends[i] as number] as typeof origin).from > origin.from)
    previous[to] = ends[length - 1]
    ends[length] = to
  }
  const row: number[] = []
  for (let to = ends.at(-1); to !== undefined; to = previous[to]) row.push(to)
  return row.reverse()
}

/** Returns a longest ascending subsequence of distinct numbers. */
export function ascending(numbers: readonly number[]): Set<number> {
  return new Set(unmoved(numbers.map((from) => ({ from }))).map((index) => numbers[index] as number))
}
