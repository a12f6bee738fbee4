/** Combines the indexes of a table's packed sections. The host decides when, since this package has no clock. */
import { packedPartsOf, type Table } from '../table.ts'
import { CombinedPart } from './combined-part.ts'
import { buildIndexes } from './indexes.ts'
import type { Steps } from './merge-runs.ts'

/** Each section that is searched separately adds a few microseconds to a query. */
const SEPARATE_MAX = 4

/** Returns whether so many sections are searched separately that `combineSections` is worthwhile. */
export function isFragmented(table: Table): boolean {
  return packedPartsOf(table).searched.length > SEPARATE_MAX
}

/** Combines the indexes in steps of about a millisecond. The table may be queried and changed between steps. */
export function* combineSections(table: Table): Steps<void> {
  const packed = packedPartsOf(table)
  const parts = packed.all()
  if (parts.length === 0) return
  const indexes = yield* buildIndexes(parts)
  packed.use(new CombinedPart(indexes, new Set(packed.all())))
}
