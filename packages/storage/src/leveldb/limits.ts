import { defaultQueueLimits, type FileLimits, ownFileLimits } from '../common/limits.ts'

/** Limits specific to the LevelDB store. */
const ownLevelLimits = {
  /** Interval between the starts of flushes under concurrent load. Default 0, as for SQLite. */
  gatherMsMax: 0,
  /**
   * The size at which LevelDB's write buffer becomes a sorted table. Two can be in memory at once, and one is replayed
   * after a crash, so a larger size speeds up writes but slows recovery. Default 16 MiB, under a second of recovery.
   */
  writeBufferBytesMax: 16_777_216,
  /** Block cache size. Default 32 MiB, enough for the heads and log tails of about 10 000 busy documents. */
  cacheBytesMax: 33_554_432,
  /** Maximum number of open table files. Must fit the file descriptor limit. Default 500, about 1 GB of data. */
  openFilesMax: 500,
  /** The number of entries that a scan fetches before yielding to other work. Default 1 000. */
  scanItemsMax: 1_000,
  /** The number of bytes that a scan fetches before yielding to other work. Default 1 MiB. */
  scanBytesMax: 1_048_576,
} as const

/** The limits of a LevelDB store. */
export type LevelLimits = FileLimits & { readonly [Name in keyof typeof ownLevelLimits]: number }

export const defaultLevelLimits: LevelLimits = { ...defaultQueueLimits, ...ownFileLimits, ...ownLevelLimits }
