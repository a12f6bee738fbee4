import type { Pair } from './sequence.ts'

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
