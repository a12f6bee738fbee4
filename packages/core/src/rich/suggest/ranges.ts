/** Set operations on ranges of the stored text. */
import type { PlacedBlock } from '../blocks.ts'
import type { Range } from '../runs.ts'

/** Returns the range of a block's text, including the boundary before it. */
export const withBorder = ({ from, to }: PlacedBlock): Range => ({ start: from - 1, end: to })

/** Whether a range is fully covered by `ranges`. Adjacent ranges must already have been merged. */
export function isWithin({ start, end }: Range, ranges: readonly Range[]): boolean {
  return ranges.some((range) => range.start <= start && range.end >= end)
}

/** Clips ranges to `start..end`, dropping empty results. */
export function cut(ranges: readonly Range[], { start, end }: Range): Range[] {
  return ranges
    .map((range) => ({ start: Math.max(start, range.start), end: Math.min(end, range.end) }))
    .filter((part) => part.start < part.end)
}
