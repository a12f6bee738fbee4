/** Diffs two sequences of keys. Short sequences are diffed exactly, and long ones in roughly linear time. */
import { difference, longestCommon, unmoved } from '@joinery/core/internal'

export type Pair = readonly [a: number, b: number]

/** The maximum `a.length * b.length` for an exact diff. Longer sequences are first split at unique keys. */
const CELLS_MAX = 40_000
const SPLITS_MAX = 8

/** Returns the index pairs of a common subsequence of `a` and `b`, in ascending order. */
export function commonPairs(a: readonly string[], b: readonly string[], splits: number = SPLITS_MAX): Pair[] {
  const { start, end } = difference(a, b, (one, other) => one === other)
  const [restA, restB] = [a.slice(start, a.length - end), b.slice(start, b.length - end)]
  const middle = restA.length * restB.length <= CELLS_MAX ? longestCommon(restA, restB) : split(restA, restB, splits)
  return [
    ...Array.from({ length: start }, (_, i): Pair => [i, i]),
    ...middle.map(([i, k]): Pair => [start + i, start + k]),
    ...Array.from({ length: end }, (_, i): Pair => [a.length - end + i, b.length - end + i]),
  ]
}

/** Yields the unmatched ranges before, between and after `pairs`, each with the pair that follows it. */
export function* gapsOf<A, B>(
  a: readonly A[],
  b: readonly B[],
  pairs: readonly Pair[],
): Generator<{ readonly a: A[]; readonly b: B[]; readonly start: Pair; readonly next: Pair | undefined }> {
  let start: Pair = [0, 0]
  for (const next of [...pairs, undefined]) {
    yield { a: a.slice(start[0], next?.[0]), b: b.slice(start[1], next?.[1]), start, next }
    if (next !== undefined) start = [next[0] + 1, next[1] + 1]
  }
}

/** Returns a map from each key that occurs exactly once to its index. */
export function uniqueKeys(keys: readonly string[]): Map<string, number> {
  const indices = new Map<string, number>()
  for (const [index, key] of keys.entries()) indices.set(key, indices.has(key) ? -1 : index)
  return new Map([...indices].filter(([, index]) => index >= 0))
}

function split(a: readonly string[], b: readonly string[], splits: number): Pair[] {
  const [inA, inB] = [uniqueKeys(a), uniqueKeys(b)]
  const origins = b.map((key) => (inA.has(key) && inB.has(key) ? { from: inA.get(key) as number } : undefined))
  const anchors = unmoved(origins).map((k): Pair => [origins[k]?.from as number, k])
  if (anchors.length === 0 || splits === 0) return anchors
  return [...gapsOf(a, b, anchors)].flatMap(({ start, next, ...gap }) => [
    ...commonPairs(gap.a, gap.b, splits - 1).map(([i, k]): Pair => [start[0] + i, start[1] + k]),
    ...(next === undefined ? [] : [next]),
  ])
}
