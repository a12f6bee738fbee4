import { defaultQueueLimits, type FileLimits, ownFileLimits } from '../common/limits.ts'

/** Bounds of a SQLite store: those of its queue, and what SQLite itself may use. */
const ownSqliteLimits = {
  /**
   * Milliseconds between the beginnings of two flushes, as of every store. Default 2: less than the rounds in which a
   * server commits edits (`commitGatherMsMax`), so that they do not wait twice.
   */
  gatherMsMax: 2,
  /**
   * Pages of 4 KiB in the write-ahead log at which SQLite copies it into the database. Smaller spreads the work more evenly,
   * larger writes a page that changes often fewer times. Default 4 000: each checkpoint waits for the disk twice.
   */
  checkpointPagesMax: 4_000,
  /**
   * Entries of the log that are in none of its indexes yet: reading a document's log reads them all, some 0.1 µs each. They are indexed
   * together, since each of its pages is then written once for many. Default 1 000.
   */
  youngEntriesMax: 1_000,
  /** The same in bytes of changes: to index an entry SQLite reads all of it, and the event loop waits. Default 4 MiB. */
  youngBytesMax: 4_194_304,
  /** Size to which the write-ahead log is cut after one large transaction has blown it up. Default 64 MiB. */
  walBytesMax: 67_108_864,
  /** Memory of SQLite's page cache. Default 32 MiB: heads and the ends of logs of some ten thousand busy documents. */
  cacheBytesMax: 33_554_432,
  /** Data up to which an erasure rewrites the file. That takes as much memory, and the event loop waits. Default 256 MiB. */
  scrubBytesMax: 268_435_456,
  /**
   * Size of a store of an earlier release up to which all its records get checksums when it is first opened. That rewrites
   * them. In a larger one only new records have them. Default 128 MiB, some seconds.
   */
  upgradedBytesMax: 134_217_728,
} as const

export type SqliteLimits = FileLimits & { readonly [Name in keyof typeof ownSqliteLimits]: number }

export const defaultSqliteLimits: SqliteLimits = { ...defaultQueueLimits, ...ownFileLimits, ...ownSqliteLimits }
