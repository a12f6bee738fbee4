import type { SqliteDatabase } from './driver.ts'

/**
 * Closes the database and releases its lock.
 *
 * `close` alone is not enough, because statements keep the connection and its lock alive until they are garbage
 * collected (`driver.ts`). Leaving WAL mode allows the lock to be released first, and also removes the WAL file.
 *
 * If that fails, as on a full disk, closing would leak the lock. The connection is then kept, and released before the
 * file is next opened.
 */
export function releaseDatabase(database: SqliteDatabase, file: string): void {
  unreleased.set(file, database)
  database.exec(
    'PRAGMA synchronous = FULL; PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL; SELECT 1 FROM sqlite_schema',
  )
  unreleased.delete(file)
  database.close()
}

/**
 * Closes a database whose file is no longer at its path. Leaving WAL mode would delete the WAL by path, which may now
 * belong to another store. A checkpoint uses only open handles: it writes the last transactions to the moved database
 * and empties the WAL that was left behind.
 */
export function releaseMovedDatabase(database: SqliteDatabase): void {
  try {
    database.exec('PRAGMA wal_checkpoint(TRUNCATE)')
  } finally {
    database.close()
  }
}

/** Connections that could not be released, by real path. */
const unreleased = new Map<string, SqliteDatabase>()

/** Releases a connection to this file that could not be released before. */
export function releaseLeftOver(file: string): void {
  const left = unreleased.get(file)
  if (left !== undefined) releaseDatabase(left, file)
}
