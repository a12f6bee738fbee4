/** Limits of files: name with its unit last, default, reason. */
export const fileLimits = {
  /** The largest file. Photos, scans and short videos fit. */
  fileBytesMax: 104_857_600,
  /** The files of one tenant together, with uploads that are not complete. */
  filesTenantBytesMax: 10_737_418_240,
  /** Files are stored and read in pieces of this size, and each transfer has one or two of them in memory. */
  filePieceBytesMax: 1_048_576,
  /** Uploads and downloads in progress. Stalled ones make way; otherwise more are refused, and clients try again. */
  fileTransfersMax: 64,
  /** The same for one tenant. */
  fileTransfersTenantMax: 48,
  /** How long a file is kept after the last reference to it ended: 30 days, in which undo and devices that were offline may bring it back. */
  filesKeptMs: 2_592_000_000,
  /** The least time between searches for unused files, by one of the servers that share them. Each server checks every 10 minutes whether one is due, so a lower value does not make them more frequent. A search reads every document with files. */
  filesSearchMs: 21_600_000,
} as const

export type FileLimits = { readonly [Name in keyof typeof fileLimits]: number }
