import { defaultQueueLimits, type FileLimits, ownFileLimits } from '../common/limits.ts'

/** Limits specific to the SQLite store. */
const ownSqliteLimits = {
  /** Interval between the starts of flushes under load. Default 0: a flush starts as soon as the disk is free. */
  gatherMsMax: 0,
  /** The size of the journal, on disk and in memory. A larger commit goes directly to SQLite. Default 1 MiB. */
  journalBytesMax: 1_048_576,
  /**
   * The WAL size, in 4 KiB pages, that triggers a checkpoint. Smaller values spread the work more evenly; larger ones
   * write hot pages less often. Default 4 000, because each checkpoint waits for the disk twice.
   */
  checkpointPagesMax: 4_000,
  /**
   * Maximum number of unindexed log entries. Every log read scans them, at about 0.1 µs each. Indexing them in bulk
   * writes each index page once for many entries. Default 1 000.
   */
  youngEntriesMax: 1_000,
  /** Maximum total size of unindexed changes. Indexing reads them all in one step. Default 4 MiB. */
  youngBytesMax: 4_194_304,
  /** The size to which the write-ahead log is truncated after a large transaction. Default 64 MiB. */
  walBytesMax: 67_108_864,
  /** Page cache size. Default 32 MiB, enough for the heads and log tails of about 10 000 busy documents. */
  cacheBytesMax: 33_554_432,
  /** Maximum database size for `scrub`, which rewrites it in memory while reads wait. Default 256 MiB. */
  scrubBytesMax: 268_435_456,
  /**
   * The largest store in which a format upgrade rewrites existing records to add checksums. In larger stores, only new
   * records get checksums. Default 128 MiB, which takes a few seconds.
   */
  upgradedBytesMax: 134_217_728,
} as const

/** The limits of a SQLite store. */
export type SqliteLimits = FileLimits & { readonly [Name in keyof typeof ownSqliteLimits]: number }

export const defaultSqliteLimits: SqliteLimits = { ...defaultQueueLimits, ...ownFileLimits, ...ownSqliteLimits }
