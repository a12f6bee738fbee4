/** Default client limits, also listed in `docs/reference/limits.md`. */
export const defaultClientLimits = {
  /** Maximum total number of queued and refused operations. Further pushes throw `CLIENT_QUEUE_FULL`. */
  queuedOpsMax: 100_000,
  /** Maximum total JSON size of queued and refused operations. A single operation can be a megabyte in size. */
  queuedBytesMax: 67_108_864,
  /** Maximum number of operations per request. The server accepts 1000, but smaller requests are cheaper to retry. */
  requestOpsMax: 500,
  /** Maximum size of the operations in a request. The server accepts 2 MiB bodies and operations of 1 MiB. */
  requestBytesMax: 1_048_576,
  /** Maximum number of cached documents. The least recently updated one without queued requests is evicted. */
  documentsMax: 1000,
  /** Maximum total JSON size of the cached document values. */
  documentsBytesMax: 67_108_864,
  /** Maximum response size. Responses are held in memory in full. */
  answerBytesMax: 268_435_456,
  /** Time after which a request is aborted and retried. Long enough for a slow disk flush on the server. */
  requestTimeoutMs: 20_000,
  /** Initial back-off. It doubles with each failure; the actual delay is a random fraction of it (full jitter). */
  backoffMsMin: 500,
  /** Longest back-off: once the network is back, the client retries within this time. */
  backoffMsMax: 60_000,
  /** Cap on `Retry-After`, so that a wrong header cannot stall a client indefinitely. */
  retryAfterMsMax: 600_000,
  /** The number of attempts before a read reports the server as unreachable. Kept low because a user is waiting. */
  readAttemptsMax: 3,
  /** Maximum number of remote operations that `pull` returns. If there are more, it sets `truncated`. */
  pullOpsMax: 10_000,
  /** Default page size of `list` and `log`. */
  pageSizeDefault: 500,
  /** Maximum number of times to resend a request with a new base version before listing it as refused. */
  reissuesMax: 5,
} as const

/** The HTTP client's limits. `defaultClientLimits` describes them and has the defaults. */
export type ClientLimits = { readonly [Name in keyof typeof defaultClientLimits]: number }

/** Limits of the file queue. */
export const defaultFileQueueLimits = {
  /** The journal is compacted once it exceeds both this size and `compactionRatio` times its live data. */
  compactionBytesMin: 1_048_576,
  /** Ratio of journal size to live data that triggers compaction. Higher values trade space for fewer rewrites. */
  compactionRatio: 4,
  /** Maximum size of a journal that can be opened. The whole file is read into memory. */
  journalBytesMax: 1_073_741_824,
} as const

/** The limits of a file queue. `defaultFileQueueLimits` describes them and has the defaults. */
export type FileQueueLimits = { readonly [Name in keyof typeof defaultFileQueueLimits]: number }
