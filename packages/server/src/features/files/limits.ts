/** Default limits for files, with the reason for each value. */
export const fileLimits = {
  /** The maximum file size; enough for photos, scans and short videos. */
  fileBytesMax: 104_857_600,
  /** The maximum total size of a tenant's files, including incomplete uploads. */
  filesTenantBytesMax: 10_737_418_240,
  /** Files are stored and read in pieces of this size, and each transfer has one or two of them in memory. */
  filePieceBytesMax: 1_048_576,
  /** The maximum number of concurrent transfers. At the limit, a new transfer evicts a stalled one or queues. */
  fileTransfersMax: 64,
  /** The maximum number of concurrent transfers per tenant. */
  fileTransfersTenantMax: 48,
  /** How long a transfer queues for a free slot before it is refused. */
  fileQueueMsMax: 5_000,
  /** How long an unreferenced file is kept: 30 days, in which undo or an offline device may restore a reference. */
  filesKeptMs: 2_592_000_000,
  /**
   * The minimum time between sweeps for unused files, across all servers that share the files. Each server checks every
   * 10 minutes whether a sweep is due, so lower values have no effect. A sweep reads every document with files.
   */
  filesSearchMs: 21_600_000,
} as const

/** The server's limits for files. `fileLimits` describes them and has the defaults. */
export type FileLimits = { readonly [Name in keyof typeof fileLimits]: number }
