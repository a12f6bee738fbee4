/** Set operations on ranges of the stored text. */
import type { PlacedBlock } from '../rich-text.ts'
import type { Range } from '../runs.ts'

/** A block's text, and the border before it. */
export const withBorder = ({ from, to }: PlacedBlock): Range => ({ start: from - 1, end: to })

/** Whether all of a range is in others, which do not touch each other. */
export function isWithin({ start, end }: Range, ranges: readonly Range[]): boolean {
  return ranges.some((range) => range.start <= start && range.end >= end)
}

/** The parts of ranges that are within another one. */
export function cut(ranges: readonly Range[], { start, end }: Range): Range[] {
  return ranges
    .map((range) => ({ start: Math.max(start, range.start), end: Math.min(end, range.end) }))
    .filter((part) => part.start < part.end)
}
