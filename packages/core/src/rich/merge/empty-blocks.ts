/**
 * A block type is applied to a range, which may cover a concurrently inserted image or horizontal rule. Changing the
 * type would destroy such a block, so its type format is flagged and concurrent formats do not override it.
 */
import type { Attributes } from '../blocks.ts'
import type { Format } from '../formats.ts'

/** Returns the merge metadata for a block type format: a flag if the range contains only empty blocks. */
export const typeHistory = (units: string): Attributes | undefined =>
  /^\n+$/.test(units) ? { empty: true } : undefined

/**
 * Whether the format `younger` covers an empty block that was inserted concurrently. If the author of `younger` had
 * seen the block, they would have removed the block's own format, `older`.
 */
export const overlooks = (younger: Format, older: Format | undefined): boolean =>
  older?.history?.empty === true && younger.from < older.from && younger.to >= older.to
