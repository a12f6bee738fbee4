/** Limits of the versions that outlive the log. */
export const historyLimits = {
  /**
   * How long a checkpoint is kept after the next edit of its document: 30 days (`--keep-history-days`). With 0, only
   * named versions outlive the log.
   */
  checkpointKeptMs: 2_592_000_000,
  /** Checkpoints of one document. Beyond it they are thinned out further. 30 days need about 100. */
  checkpointsMax: 200,
  /** The same in bytes. Each checkpoint is a snapshot of the whole document. */
  checkpointBytesMax: 33_554_432,
  /** Authors that one checkpoint lists. Further ones are left out. */
  checkpointAuthorsMax: 20,
  /** Named versions of one document. A further one is refused. */
  namedVersionsMax: 200,
  /** The same in bytes. */
  namedBytesMax: 268_435_456,
  /** The name of a version, in UTF-8. */
  versionNameBytesMax: 1_024,
  /** Time between two searches for expired checkpoints. The first is a tenth of it after the start. */
  versionSweepMs: 3_600_000,
} as const

export type HistoryLimits = { readonly [Name in keyof typeof historyLimits]: number }
