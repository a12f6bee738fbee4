import type { Difference } from '@joinery/core/internal'

/** Like `difference`, but with `===` inlined: this scans all blocks on each keystroke, so a callback is too slow. */
export function sameEnds(a: readonly object[], b: readonly object[]): Difference {
  const most = Math.min(a.length, b.length)
  let [start, end] = [0, 0]
  while (start < most && a[start] === b[start]) start += 1
  while (start + end < most && a[a.length - end - 1] === b[b.length - end - 1]) end += 1
  return { start, end }
}
