/** Which stored blocks to replace. Their texts alone cannot tell which of several equal or empty cells is new. */
import type { Block } from '@joinery/core'
import { gapsBetween, type PlannedWrite, unitsOf, withMoves } from '@joinery/core/internal'

/** The numbers of one block among the former and the wanted ones. */
export type Kept = readonly [former: number, wanted: number]

/** Compares texts only between the blocks that are known to be unchanged. */
export function planAround(
  kept: readonly Kept[],
  former: readonly Block[],
  wanted: readonly Block[],
): NonNullable<PlannedWrite['plan']> {
  const [old, next] = [former.map(unitsOf), wanted.map(unitsOf)]
  let [from, nextFrom] = [0, 0]
  const gaps = [...kept, [old.length, next.length] as const].flatMap(([to, nextTo]) => {
    if (to < from || nextTo < nextFrom || old[to] !== next[nextTo]) return []
    const between = gapsBetween(old.slice(from, to), next.slice(nextFrom, nextTo))
    const shifted = between.map((gap) => ({ ...gap, first: from + gap.first, end: from + gap.end }))
    from = to + 1
    nextFrom = nextTo + 1
    return shifted
  })
  return withMoves(gaps, old)
}
