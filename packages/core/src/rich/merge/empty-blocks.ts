/**
 * A type is written over a range, which also covers an image or rule that others insert there concurrently. Such a block
 * has nothing but its type, so the write of that is marked, and a range that did not know of it leaves it alone.
 */
import type { Attributes } from '../blocks.ts'
import type { Format } from '../formats.ts'

/** The history to store with a write of a type over some units. */
export const typeHistory = (units: string): Attributes | undefined =>
  /^\n+$/.test(units) ? { empty: true } : undefined

/** Whether a type was written without knowing of an empty block: a write removes the formats that it covers wholly. */
export const overlooks = (younger: Format, older: Format | undefined): boolean =>
  older?.history?.empty === true && younger.from < older.from && younger.to >= older.to
