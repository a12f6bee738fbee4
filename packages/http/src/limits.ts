/** Default HTTP limits shared by all servers. Names include the unit. Listed in `docs/reference/limits.md`. */
export const defaultHttpLimits = {
  /** Maximum size of a request body: the largest value (1 MiB encoded) plus its envelope. Split larger requests. */
  bodyBytesMax: 2_097_152,
  /** Total bytes buffered for request bodies, limited so that many slow senders cannot exhaust memory. */
  bodiesBufferedBytesMax: 67_108_864,
  /** Bytes buffered for one tenant's request bodies, limited so that no tenant can use up the total. */
  bodiesBufferedTenantBytesMax: 50_331_648,
  /** Maximum JSON depth of a body: 64 levels for a value, plus nested operations. Prevents stack overflows. */
  bodyDepthMax: 128,
  /** Length of an idempotency key. Fits `NODE:SEQ` with the longest node id, and any common opaque key. */
  idempotencyKeyBytesMax: 256,
  /** Size of a response that is stored for an idempotency key. A repetition gets only the members that fit. */
  idempotencyResponseBytesMax: 16_384,
  /** Maximum number of concurrent requests. More are refused instead of queued, because a queue would only grow. */
  requestsConcurrentMax: 256,
  /** Maximum number of concurrent requests per tenant. More get `RATE_LIMITED`; other tenants are unaffected. */
  requestsTenantMax: 192,
  /** Maximum number of open connections. Further connections are closed immediately. */
  connectionsMax: 10_000,
  /** Total size of the request line and headers. Fits the longest ids, key and cursor, plus headers from proxies. */
  headersBytesMax: 16_384,
  /** Maximum number of headers per request. A proxy adds about a dozen. */
  headersMax: 100,
  /** Time allowed for a client to send its headers, so that slow clients cannot tie up connections. */
  headersTimeoutMs: 10_000,
  /** Time allowed for a client to send the whole request. */
  requestTimeoutMs: 30_000,
  /**
   * How long an idle connection stays open. Longer than the timeouts of common load balancers (60 to 600 s), so that
   * the balancer closes first and never uses a closing connection. Idle connections close early at `connectionsMax`.
   */
  keepAliveTimeoutMs: 620_000,
  /** How long a connection (even an upgraded one) may stall before it is closed, e.g. if the client stops reading. */
  idleTimeoutMs: 120_000,
  /** Maximum unread output across all connections and sessions. Above it, the slowest readers are disconnected. */
  unreadBytesMax: 268_435_456,
  /** Time for active requests to finish after SIGTERM. Orchestrators usually kill the process after 30 s. */
  shutdownGraceMs: 10_000,
  /** Maximum number of open streams and long polls. Each keeps a connection and a document in use. */
  streamsMax: 1_000,
  /** Maximum number of open streams and long polls per tenant. */
  streamsTenantMax: 750,
  /** Interval between heartbeats on an idle stream, so that proxies keep it open. */
  streamHeartbeatMs: 15_000,
  /** How long a node goes on collecting the events of a watch after its last reader has left, so that it can resume. */
  watchKeptMs: 300_000,
  /** Maximum length of the events that a node keeps for readers that resume or fall behind. */
  watchKeptUnitsMax: 8_388_608,
  /** Average rate of log lines of each kind (done, refused, failed). Excess lines are counted but not written. */
  logLinesPerSecondMax: 200,
  /** Maximum number of log lines of each kind (done, refused, failed) in a burst. */
  logLinesBurstMax: 1_000,
  /** Total size of an application's static files, which are kept in memory both uncompressed and compressed. */
  siteBytesMax: 33_554_432,
  /** The default `Retry-After` value of 429 and 503 responses. */
  retryAfterSeconds: 1,
} as const

/** The limits of an HTTP API. `defaultHttpLimits` describes them and has the defaults. */
export type HttpLimits = { readonly [Name in keyof typeof defaultHttpLimits]: number }
