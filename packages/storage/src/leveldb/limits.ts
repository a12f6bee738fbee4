import { defaultQueueLimits, type FileLimits, ownFileLimits } from '../common/limits.ts'

/** Bounds of a LevelDB store: those of its queue, and what LevelDB itself may use. */
const ownLevelLimits = {
  /** Milliseconds between the beginnings of two flushes, as for SQLite. Default 2. */
  gatherMsMax: 2,
  /**
   * Size of LevelDB's log at which it becomes a sorted table. Two may be in memory at a time, and one is read again after a
   * crash, so larger makes writing cheaper and recovery longer. Default 16 MiB, under a second of recovery.
   */
  writeBufferBytesMax: 16_777_216,
  /** Memory of LevelDB's cache of blocks. Default 32 MiB: heads and the ends of logs of some ten thousand busy documents. */
  cacheBytesMax: 33_554_432,
  /** Tables that LevelDB keeps open, within what the system grants a process. Default 500, about 1 GB of data. */
  openFilesMax: 500,
  /** Keys and values that a scan fetches at a time, so that others get their turn in between. Default 1 000. */
  scanItemsMax: 1_000,
  /** Bytes that a scan fetches at a time, for the same reason. Default 1 MiB. */
  scanBytesMax: 1_048_576,
} as const

export type LevelLimits = FileLimits & { readonly [Name in keyof typeof ownLevelLimits]: number }

export const defaultLevelLimits: LevelLimits = { ...defaultQueueLimits, ...ownFileLimits, ...ownLevelLimits }
