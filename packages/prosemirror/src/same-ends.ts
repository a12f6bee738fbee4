import type { Difference } from '@joinery/core/internal'

/**
 * Like `difference`, but with `===` inlined, because each keystroke scans all blocks. With a callback, the scan takes
 * nine times as long, which doubles the time of a keystroke in a document of 10,000 paragraphs.
 */
export function sameEnds(a: readonly object[], b: readonly object[]): Difference {
  const most = Math.min(a.length, b.length)
  let [start, end] = [0, 0]
  while (start < most && a[start] === b[start]) start += 1
  while (start + end < most && a[a.length - end - 1] === b[b.length - end - 1]) end += 1
  return { start, end }
}
