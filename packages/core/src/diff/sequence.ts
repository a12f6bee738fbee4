/** Compares two sequences (Myers, "An O(ND) difference algorithm and its variations", 1986). */
import { difference } from '../codec/difference.ts'
import { unmoved } from './order.ts'

/** Elements `from` to `to` of the first sequence become elements `nextFrom` to `nextTo` of the second. */
export interface Hunk {
  readonly from: number
  readonly to: number
  readonly nextFrom: number
  readonly nextTo: number
}

export type Pair = readonly [a: number, b: number]

/** Up to this product of their lengths, sequences are compared however much they differ. */
export const PAIRS_MAX = 250_000
/** The search is quadratic in the number of edits. With more than these, longer sequences differ in one hunk. */
const EDITS_MAX = 300

/**
 * Returns the fewest deletions and insertions that turn `a` into `b`. Among equally short results, it matches and then
 * deletes as early as possible. The bytes of seeds and migrations depend on that choice.
 */
export function diff<E>(a: ArrayLike<E>, b: ArrayLike<E>, isEqual: (a: E, b: E) => boolean = Object.is): Hunk[] {
  const { start, end } = difference(a, b, isEqual)
  const to = a.length - end
  const nextTo = b.length - end
  const cells = (to - start) * (nextTo - start)
  const isEqualAt = (x: number, y: number): boolean => x >= start && y >= start && isEqual(a[x] as E, b[y] as E)
  /** By deletions and insertions: how many elements they allow to match, counting from the end. */
  const most: number[][] = []

  function walk(matches: number): Hunk[] {
    const hunks: Hunk[] = []
    for (let x = start, y = start, left = matches; left >= 0; x += 1, y += 1, left -= 1) {
      const from = x
      const nextFrom = y
      while (left > 0 ? !isEqualAt(x, y) : x < to || y < nextTo) {
        if ((most[to - x - left - 1]?.[nextTo - y - left] ?? -1) >= left) x += 1
        else y += 1
      }
      if (x > from || y > nextFrom) hunks.push({ from, to: x, nextFrom, nextTo: y })
    }
    return hunks
  }

  for (let edits = 0; edits <= EDITS_MAX || (cells > 0 && cells <= PAIRS_MAX); edits += 1) {
    for (let x = Math.max(0, edits - nextTo + start); x <= Math.min(edits, to - start); x += 1) {
      const y = edits - x
      const row = most[x] ?? []
      let matches = Math.max(most[x - 1]?.[y] ?? 0, row[y - 1] ?? 0)
      while (isEqualAt(to - x - matches - 1, nextTo - y - matches - 1)) matches += 1
      row[y] = matches
      most[x] = row
      if (to - x - matches === start && nextTo - y - matches === start) return walk(matches)
    }
  }
  return [{ from: start, to, nextFrom: start, nextTo }]
}

/** Like `diff`, but first splits long sequences at keys that occur once in each, as patience diff does. */
export function diffKeys(a: readonly string[], b: readonly string[]): Hunk[] {
  const anchors = a.length * b.length > PAIRS_MAX ? uniquePairs(a, b) : []
  return [...anchors, [a.length, b.length] as const].flatMap(([end, nextEnd], i) => {
    const [x = 0, y = 0] = anchors[i - 1]?.map((index) => index + 1) ?? []
    return diff(a.slice(x, end), b.slice(y, nextEnd)).map(({ from, to, nextFrom, nextTo }) => {
      return { from: x + from, to: x + to, nextFrom: y + nextFrom, nextTo: y + nextTo }
    })
  })
}

function uniquePairs(a: readonly string[], b: readonly string[]): Pair[] {
  const inB = uniqueKeys(b)
  const pairs: Pair[] = []
  for (const [key, index] of uniqueKeys(a)) if (inB.has(key)) pairs.push([index, inB.get(key) as number])
  return unmoved(pairs.map(([, from]) => ({ from }))).map((index) => pairs[index] as Pair)
}

/** Maps each key that occurs exactly once to its index. */
export function uniqueKeys(keys: readonly string[]): Map<string, number> {
  const indices = new Map<string, number>()
  keys.forEach((key, index) => void indices.set(key, indices.has(key) ? -1 : index))
  for (const [key, index] of indices) if (index < 0) indices.delete(key)
  return indices
}

/** Returns the indices of the elements that `diffKeys` matches, in ascending order. */
export function commonPairs(a: readonly string[], b: readonly string[]): Pair[] {
  const hunks = diffKeys(a, b)
  return [{ to: 0, nextTo: 0 }, ...hunks].flatMap(({ to, nextTo }, i) =>
    Array.from({ length: (hunks[i]?.from ?? a.length) - to }, (_, k): Pair => [to + k, nextTo + k]),
  )
}
