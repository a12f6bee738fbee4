/**
 * A block type is applied to a range, which may cover a concurrently inserted image or rule. Such a block consists only
 * of its type, so its type format is flagged, and concurrent range formats do not override it.
 */
import type { Attributes } from '../blocks.ts'
import type { Format } from '../formats.ts'

/** Returns the merge metadata for a block type format: a flag if the range contains only empty blocks. */
export const typeHistory = (units: string): Attributes | undefined =>
  /^\n+$/.test(units) ? { empty: true } : undefined

/** Whether a type format is concurrent with an empty block's. If not, it would have removed that covered format. */
export const overlooks = (younger: Format, older: Format | undefined): boolean =>
  older?.history?.empty === true && younger.from < older.from && younger.to >= older.to
