/** Removes deleted data from LevelDB's table and log files. */
import type { Database } from './database.ts'

/** Every key in the store sorts between these two bounds. */
const [FIRST, LAST] = ['!', '~']

export async function scrub(database: Database): Promise<string> {
  await database.compactRange(FIRST, LAST)
  // LevelDB rewrites a last-level table only if a newer table overlaps it. Deleting both bounds creates a table that
  // overlaps all others.
  await database.batch([FIRST, LAST].map((key) => ({ type: 'del', key })))
  await database.compactRange(FIRST, LAST)
  return "LevelDB's MANIFEST and LOG files can contain the keys of deleted receipts, which identify their owners"
}
