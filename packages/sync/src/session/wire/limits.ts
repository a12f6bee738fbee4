// Keep the constants at the top: esbuild does not inline constants declared after other kinds of statement.

/** How long a client waits for `welcome`. Some proxies accept a connection but never forward any data. */
export const welcomeMsMax = 10_000
/** Maximum size of ids, codes and messages in frames. The sync server limits document ids to 256 bytes. */
export const textBytesMax = 512
/** Maximum size of an API key or token. Matches the HTTP header limit, and fits 200 groups. */
export const credentialBytesMax = 16_384
/** Maximum size of a list query. */
export const listQueryBytesMax = 8_192
/** Maximum document lists per connection. Counted separately, so that open documents cannot use up the limit. */
export const listChannelsMax = 100
/** Rate-limit cost of a credential renewal, in frames. Verifying a signature takes about a millisecond. */
export const renewalFrames = 1_000
/** Rate-limit cost of a `list` request, in frames. The server scans all of the tenant's documents. */
export const listFrames = 1_000
/** Number of one-off events that a connection may send in a burst. Each is limited to `presenceBytesMax` bytes. */
export const eventsBurstMax = 200
/** Sustained event rate per connection, enough for pointer movement. Excess events get `rate_limited`. */
export const eventsPerSecondMax = 100
/**
 * The server advances a client's log position after storing this many bytes of the client's own edits. A reconnect
 * downloads at most this much again, plus any edits whose acknowledgement was lost with the connection. Each advance
 * costs the client a write to its storage.
 */
export const ownEditsBytesMax = 2_048
/** Smaller payloads are sent uncompressed, because deflating them costs more than it saves. */
export const deflateBytesMin = 1_024
/** Larger payloads are sent uncompressed, because deflating blocks the event loop. */
export const deflateBytesMax = 4_194_304
/** Number of inflated bytes that count as one frame towards a connection's rate limit. */
export const inflatedFrameBytes = 16_384
/** Maximum size of a snapshot that a client uploads to restore a lost document. It must fit in one batch. */
export const recoveryBytesMax = 16_777_216
/** Maximum version vector entries in a frame. A client with more resumes from a log position, or from scratch. */
export const vectorEntriesMax = 8_192
/** Maximum size of a frame, excluding its payload. */
export const frameOverheadBytes = 1_024
/** Maximum size of a peer entry in a frame, excluding its state. */
export const peerBytes = 256

/** Limits of the sync protocol. `sessionLimits` holds the defaults. */
export interface SessionLimits {
  /** Maximum frame size. Larger payloads are sent in chunks, so that one document cannot block the socket. */
  readonly frameBytesMax: number
  /** How long a new, unauthenticated connection may take to send its first frame. */
  readonly helloMsMax: number
  /** A connection is closed after this long without a frame. Clients ping at least three times per period. */
  readonly idleMsMax: number
  /** Maximum size of a batch. Large enough for the largest single change that core allows. */
  readonly batchBytesMax: number
  /**
   * Maximum bytes received but not yet stored, across all connections. A multi-part batch counts in full from its first
   * part. Further batches are refused with `rate_limited`.
   */
  readonly pendingBytesMax: number
  /** The share of `pendingBytesMax` that one tenant may use. */
  readonly pendingTenantBytesMax: number
  /** Grace period before `uploadBytesPerSecondMin` applies to a multi-part batch, which holds shared budget. */
  readonly uploadStartMsMax: number
  /** Minimum rate of a multi-part batch (default: 64 kbit/s). Slower connections are closed with `timeout`. */
  readonly uploadBytesPerSecondMin: number
  /** Number of frames that one connection may send in a burst. A reconnecting client sends several per document. */
  readonly framesBurstMax: number
  /** Sustained frame rate per connection. Above it, the connection is closed with `rate_limited`. */
  readonly framesPerSecondMax: number
  /** Number of subscribe requests that a connection may send in a burst. Enough to resubscribe after a reconnect. */
  readonly subscribesBurstMax: number
  /** Sustained subscribe rate per connection (each may load a document). Excess requests get `rate_limited`. */
  readonly subscribesPerSecondMax: number
  /** Number of catch-up bytes that count as one subscribe request, so larger documents use more of the rate limit. */
  readonly subscribeBytesMax: number
  /** Maximum number of documents that one connection may subscribe to at once. */
  readonly channelsMax: number
  /** Maximum subscriptions across all connections. Further requests are refused with `rate_limited`. */
  readonly subscriptionsMax: number
  /** Maximum subscriptions per tenant. */
  readonly subscriptionsTenantMax: number
  /** Maximum flow-control window: bytes per document that the server may send before it must wait for `credit`. */
  readonly windowBytesMax: number
  /** Maximum bytes buffered in one socket. Above this, sending pauses instead of buffering more. */
  readonly socketBytesMax: number
  /** Size of each document's cache of recent updates. Clients further behind catch up from the log or a snapshot. */
  readonly feedBytesMax: number
  /** Total size of all update caches. Above this, adding an update evicts the same document's oldest updates. */
  readonly feedTotalBytesMax: number
  /** Maximum changes merged into one update. */
  readonly updateChangesMax: number
  /** Maximum changes per document waiting to be stored. Further changes are refused with `rate_limited`. */
  readonly inboxChangesMax: number
  /** Maximum bytes per document waiting to be stored. Does not apply if there is only one batch. */
  readonly inboxBytesMax: number
  /** Maximum changes per commit. */
  readonly commitChangesMax: number
  /** How long a client must wait before retrying after a temporary refusal. */
  readonly retryAfterMs: number
  /** Maximum size of one encoded presence state. Each state is sent to every client in the document. */
  readonly presenceBytesMax: number
  /** Presence that is not renewed is forgotten after this time. */
  readonly presenceMsMax: number
  /**
   * Total presence bandwidth from one document to all its followers. Above it, updates are batched for longer. One-off
   * events have a separate budget of the same size, above which they are refused.
   */
  readonly presenceBytesPerSecondMax: number
  /** Maximum total size of presence states across all documents. Further states are ignored. */
  readonly presenceTotalBytesMax: number
  /** The share of `presenceTotalBytesMax` that one tenant may use. */
  readonly presenceTenantBytesMax: number
  /** Total size of large transfers cached for resuming after a lost connection, across all documents. */
  readonly transferBytesMax: number
  /** A cached transfer is evicted after this long without a request. Covers a client's first reconnect attempts. */
  readonly transferIdleMsMax: number
}

/** The limits that sync connections use unless they are overridden. */
export const sessionLimits: SessionLimits = {
  frameBytesMax: 262_144,
  helloMsMax: 5_000,
  idleMsMax: 90_000,
  batchBytesMax: 16_842_752,
  pendingBytesMax: 268_435_456,
  pendingTenantBytesMax: 134_217_728,
  uploadStartMsMax: 15_000,
  uploadBytesPerSecondMin: 8_192,
  framesBurstMax: 20_000,
  framesPerSecondMax: 10_000,
  subscribesBurstMax: 1_000,
  subscribesPerSecondMax: 200,
  subscribeBytesMax: 262_144,
  channelsMax: 1_000,
  subscriptionsMax: 200_000,
  subscriptionsTenantMax: 100_000,
  windowBytesMax: 4_194_304,
  socketBytesMax: 1_048_576,
  feedBytesMax: 1_048_576,
  feedTotalBytesMax: 67_108_864,
  updateChangesMax: 5_000,
  inboxChangesMax: 20_000,
  inboxBytesMax: 33_554_432,
  commitChangesMax: 2_000,
  retryAfterMs: 500,
  presenceBytesMax: 4_096,
  presenceMsMax: 60_000,
  presenceBytesPerSecondMax: 16_777_216,
  presenceTotalBytesMax: 67_108_864,
  presenceTenantBytesMax: 33_554_432,
  transferBytesMax: 67_108_864,
  transferIdleMsMax: 30_000,
}
