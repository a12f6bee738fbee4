/** Limits of files on a device: name with its unit last, default, reason. */
export const defaultFileLimits = {
  /** The largest file, as at the server. It is in memory while its hash is computed. */
  fileBytesMax: 104_857_600,
  /** Files kept for offline use. Beyond it, those that were not used for the longest time are removed; unsent ones stay. */
  keptBytesMax: 524_288_000,
  /** The first part of a file in one request. Later ones grow and shrink with the line, so that each takes about a second. */
  partBytesFirst: 262_144,
  /** The smallest such part: below it, most of the time is spent on the requests. */
  partBytesMin: 65_536,
  /** The largest such part: what a broken connection may cost. */
  partBytesMax: 4_194_304,
  /** A request with a part is given up after this time. The server keeps what has arrived. */
  partTimeoutMs: 60_000,
  /** First wait before a failed transfer is tried again; each failure doubles it. */
  retryMsMin: 500,
  /** Longest such wait. A new connection ends it. */
  retryMsMax: 30_000,
} as const

export type FileLimits = { readonly [Name in keyof typeof defaultFileLimits]: number }
