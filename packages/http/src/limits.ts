/** Default HTTP limits shared by all hosts. Names include the unit. Listed in `docs/reference/limits.md`. */
export const defaultHttpLimits = {
  /** Fits the largest value that core accepts (1 MiB encoded) plus its envelope. Larger requests must be split. */
  bodyBytesMax: 2_097_152,
  /** Total bytes buffered for request bodies, limited so that many slow senders cannot exhaust memory. */
  bodiesBufferedBytesMax: 67_108_864,
  /** Bytes buffered for one tenant's request bodies, limited so that no tenant can use up the total. */
  bodiesBufferedTenantBytesMax: 50_331_648,
  /** Nesting depth of a body: core's 64 levels plus nested operations. Checked before parsing to protect the stack. */
  bodyDepthMax: 128,
  /** Requests in progress. More are refused instead of queued, because a queue would only grow. */
  requestsConcurrentMax: 256,
  /** Requests in progress per tenant. Excess requests get `RATE_LIMITED`; other tenants are unaffected. */
  requestsTenantMax: 192,
  /** Open connections; more are dropped at accept. */
  connectionsMax: 10_000,
  /** Total size of the request line and headers. Fits the longest ids, key and cursor, plus headers from proxies. */
  headersBytesMax: 16_384,
  /** Number of headers per request. A proxy adds about a dozen. */
  headersMax: 100,
  /** Time to send the headers. Slower clients would occupy connections for nothing. */
  headersTimeoutMs: 10_000,
  /** Time to send the whole request. */
  requestTimeoutMs: 30_000,
  /**
   * How long an idle connection stays open. Longer than the timeouts of common load balancers (60 to 600 s), so that
   * the balancer closes first and never uses a closing connection. Idle connections close early at `connectionsMax`.
   */
  keepAliveTimeoutMs: 620_000,
  /** Closes a connection, upgraded or not, that makes no progress for this long, as when its client stops reading. */
  idleTimeoutMs: 120_000,
  /** Unread output across all connections and sessions. Above this limit, the slowest readers are disconnected. */
  unreadBytesMax: 268_435_456,
  /** Time for active requests to finish after SIGTERM. Orchestrators usually kill the process after 30 s. */
  shutdownGraceMs: 10_000,
  /** Open streams and long polls. Each keeps a connection and a document in use. */
  streamsMax: 1_000,
  /** Open streams and long polls per tenant. */
  streamsTenantMax: 750,
  /** Interval of heartbeats on an idle stream, so that proxies keep it open. */
  streamHeartbeatMs: 15_000,
  /** Average rate of log lines of each kind (done, refused, failed). Excess lines are counted but not written. */
  logLinesPerSecondMax: 200,
  /** Log lines of each kind allowed in a burst. */
  logLinesBurstMax: 1_000,
  /** Total size of an application's static files, which are kept in memory both uncompressed and compressed. */
  siteBytesMax: 33_554_432,
  /** The default `Retry-After` value of 429 and 503 responses. */
  retryAfterSeconds: 1,
} as const

export type HttpLimits = { readonly [Name in keyof typeof defaultHttpLimits]: number }
