/** Default limits for files on a device. */
export const defaultFileLimits = {
  /** Maximum file size, the same as the server's. A file is held in memory while it is hashed. */
  fileBytesMax: 104_857_600,
  /** Size of the offline cache. Above it, the least recently used files are evicted; unsent files never are. */
  keptBytesMax: 524_288_000,
  /** Initial size of the file part sent per request. The size then adapts so that a request takes about a second. */
  partBytesFirst: 262_144,
  /** Minimum part size. Below it, request overhead dominates. */
  partBytesMin: 65_536,
  /** Maximum part size, which bounds the work lost when a connection breaks. */
  partBytesMax: 4_194_304,
  /** Timeout for transferring one part of a file. The server keeps the bytes it has received. */
  partTimeoutMs: 60_000,
  /** Maximum number of concurrent download requests. Further ones queue, so that a gallery causes no refusals. */
  downloadsMax: 6,
  /** Initial delay before retrying a failed transfer. It doubles with each failure. */
  retryMsMin: 500,
  /** Maximum retry delay. Reconnecting ends the delay. */
  retryMsMax: 30_000,
} as const

/** The client's limits for files. `defaultFileLimits` describes them and has the defaults. */
export type FileLimits = { readonly [Name in keyof typeof defaultFileLimits]: number }
