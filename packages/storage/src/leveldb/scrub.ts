/** Removes deleted data from LevelDB's table and log files. */
import type { Database } from './database.ts'

/** Every key in the store sorts between these two bounds. */
const [FIRST, LAST] = ['!', '~']

export async function scrub(database: Database): Promise<string> {
  await database.compactRange(FIRST, LAST)
  // LevelDB rewrites a table of the last level only if a newer one overlaps it. These deletions overlap all tables.
  await database.batch([FIRST, LAST].map((key) => ({ type: 'del', key })))
  await database.compactRange(FIRST, LAST)
  return "LevelDB's MANIFEST and LOG files can contain the keys of deleted receipts, which identify their owners"
}
