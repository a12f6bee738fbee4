import { closeSync, fdatasync, fdatasyncSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { syncDirectory } from '../common/directory.ts'

/** A handle to SQLite's write-ahead log file, used to flush it off the main thread. */
export interface LogFile {
  /** Calls `done` once all previous writes are durable, or with an error if they may not be. */
  flush(done: (error: Error | null) => void): void
  /** Closes the file. Must not be called during a flush. */
  close(): void
}

/**
 * Opens the WAL of an open database. Flushes its directory entry and any data left by a killed process, because that
 * data now becomes readable.
 *
 * The handle stays valid until the database is closed, because SQLite resets the WAL in place. SQLite locks only the
 * database file, so closing this handle releases no locks.
 */
export function openLogFile(path: string): LogFile {
  const file = openSync(path, 'r+')
  try {
    fdatasyncSync(file)
    syncDirectory(dirname(path))
  } catch (error) {
    closeSync(file)
    throw error
  }
  return {
    // On macOS, libuv uses F_FULLFSYNC here, like SQLite's `fullfsync` pragma.
    flush: (done) => fdatasync(file, done),
    close: () => closeSync(file),
  }
}
