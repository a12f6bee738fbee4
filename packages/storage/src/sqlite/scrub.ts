/** Removes deleted data from the free pages of the database and its write-ahead log. */
import { isUsedJournal, journalPath } from './journal/file.ts'
import type { OpenedStore } from './open.ts'

const USED_BYTES = `SELECT (page_count - freelist_count) * page_size AS bytes
  FROM pragma_page_count, pragma_freelist_count, pragma_page_size`

/** Erases deleted data with VACUUM. `secure_delete` would slow every compaction and miss earlier deletions. */
export function scrub({ file, database, journal, limits }: OpenedStore): string | undefined {
  const { bytes } = database.prepare(USED_BYTES).get() as { bytes: number }
  if (bytes > limits.scrubBytesMax) {
    return 'the SQLite file is too large to be rewritten while in use: stop the server and run VACUUM on it'
  }
  journal?.backlog.commit()
  database.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)')
  const path = journalPath(file)
  // A journal that was only recovered is written no more.
  if (journal && !journal.isWanted) journal.erase()
  return !journal && isUsedJournal(path) ? `${path} is left over from a crash: delete it` : undefined
}
