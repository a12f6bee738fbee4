import type { DiskSpace } from '../common/disk-space.ts'
import type { RandomBytes } from '../common/random.ts'
import type { SqliteDriver } from './driver.ts'
import type { SqliteLimits } from './limits.ts'
import type { LogFile } from './log-file.ts'

/** Options for opening a store in a SQLite file. */
export interface SqliteStoreOptions {
  /** The database file; it and its directory are created when missing. `PATH-wal` and `PATH.fence` appear beside it. */
  readonly path: string
  /**
   * Makes edits durable in `PATH.journal`, from which SQLite gets them in bulk, in a worker thread. This is faster for
   * frequent small commits. `close` removes the file; after a crash it belongs to the database. SQLite stays on the
   * calling thread if any of the options below that take functions is set. Default: false.
   */
  readonly journal?: boolean
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<SqliteLimits>
  /** The source of randomness for the store id and fencing token. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
  /** A driver compatible with `node:sqlite`. Default: `node:sqlite` itself. */
  readonly driver?: SqliteDriver
  /** Returns the disk space for a directory. Default: queries the file system. */
  readonly space?: (directory: string) => DiskSpace
  /** Defers a flush until the current event loop turn's I/O has been handled. Default: `setImmediate`. */
  readonly schedule?: (run: () => void) => void
  /** Opens the write-ahead log, and the journal, for flushing. The default uses asynchronous `fdatasync`. */
  readonly openLog?: (path: string) => LogFile
}
