/** Limits on the versions that are kept after log compaction. */
export const historyLimits = {
  /**
   * How long a checkpoint is kept after the next edit of its document: 30 days (`--keep-history-days`). With 0, only
   * named versions outlive the log.
   */
  checkpointKeptMs: 2_592_000_000,
  /** Maximum number of checkpoints per document. Any excess is thinned out. About 100 checkpoints cover 30 days. */
  checkpointsMax: 200,
  /** Total size of a document's checkpoints. Each is a snapshot of the whole document. */
  checkpointBytesMax: 33_554_432,
  /** Maximum number of authors listed per checkpoint. Additional authors are omitted. */
  checkpointAuthorsMax: 20,
  /** Maximum number of named versions per document. Requests for more are refused. */
  namedVersionsMax: 200,
  /** Total size of a document's named versions. */
  namedBytesMax: 268_435_456,
  /** Length of a version's name, in UTF-8 bytes. */
  versionNameBytesMax: 1_024,
  /** Interval between scans for expired checkpoints, log entries and deleted content. The first runs after a tenth. */
  versionSweepMs: 3_600_000,
} as const

/** The limits for named versions and checkpoints. `historyLimits` describes them. */
export type HistoryLimits = { readonly [Name in keyof typeof historyLimits]: number }

/** Limits on the versions that editable exports keep. They expire like checkpoints, counted from the export. */
export const exportLimits = {
  /** Maximum number of versions per document that exports keep. A further export succeeds, but keeps no version. */
  exportedVersionsMax: 100,
  /** Total size of a document's versions that exports keep. Each is a snapshot of the whole document. */
  exportedBytesMax: 268_435_456,
} as const
