// These constants come first: esbuild does not inline those that follow another statement.

/** A connection that has opened and brings no `welcome` by then is given up by the client: some proxies accept a connection and carry nothing over it. */
export const welcomeMsMax = 10_000
/** Ids, codes and messages inside frames. */
export const textBytesMax = 512
/** API keys and tokens in `auth` of protocol version 4, and queries of lists in `subscribe`. */
export const credentialBytesMax = 8_192
/** API keys and tokens in `auth` from version 5 on: as much as the headers of a request, and room for 200 groups. */
export const longCredentialBytesMax = 16_384
/** Lists of documents that one connection may follow beside its documents: a client with many documents open has room for them. */
export const listChannelsMax = 100
/** Frames that a new credential counts as, in the rate of the connection: checking a signature takes a millisecond. */
export const renewalFrames = 1_000
/** Frames that asking for the list of documents counts as, in the rate of the connection: the server looks through all documents of the tenant. */
export const listFrames = 1_000
/** One-off events that one connection may send at once. Each has at most `presenceBytesMax` bytes. */
export const eventsBurstMax = 200
/**
 * The same in the long run: more than people click, and room for a pointer. Beyond it an event is refused with
 * `rate_limited`.
 */
export const eventsPerSecondMax = 100
/**
 * Bytes of a client's own saved edits after which the server advances its position. A reconnect downloads at most this
 * much of them again, plus those whose acknowledgement was lost with the connection. Each advance costs the client a
 * write to its storage.
 */
export const ownEditsBytesMax = 2_048
/** Payloads shorter than this travel as they are: deflating them costs both sides more than it saves. */
export const deflateBytesMin = 1_024
/** Payloads longer than this travel as they are: deflating blocks all other work for its duration. */
export const deflateBytesMax = 4_194_304
/** Inflated bytes of a batch that count as one frame of the connection's rate. */
export const inflatedFrameBytes = 16_384
/** What a client brings back of a document that a server has lost, in bytes: it travels as one batch. */
export const recoveryBytesMax = 16_777_216
/** Entries of a version vector in a frame; a client with more starts from a position of the log, or from nothing. */
export const vectorEntriesMax = 8_192
/** Bytes of a frame beside its payload, at most. */
export const frameOverheadBytes = 1_024
/** What a peer takes in a frame beside its state, at most. */
export const peerBytes = 256

/** Limits of live sync: name with its unit last, default, reason. */
export interface SessionLimits {
  /** One frame. Larger payloads travel in chunks, so that no document keeps the others of its socket waiting. */
  readonly frameBytesMax: number
  /** The first frame is due within this time: until then the client is unknown. */
  readonly helloMsMax: number
  /** A connection on which nothing arrives for this long is closed. Clients ping three times as often. */
  readonly idleMsMax: number
  /** A batch of changes, whole. It holds at least one change, which core limits to the same size. */
  readonly batchBytesMax: number
  /**
   * Bytes of batches that have begun to arrive and are not stored yet, over all connections. A batch in parts counts whole from its
   * first part. Beyond it a batch is refused with `rate_limited`.
   */
  readonly pendingBytesMax: number
  /** The same for one tenant: the others are left the rest. */
  readonly pendingTenantBytesMax: number
  /** A batch in parts has this time for a start, and then has to come at the rate below: it holds its place in `pendingBytesMax`. */
  readonly uploadStartMsMax: number
  /** The slowest that a batch in parts may arrive: a modem of 64 kbit/s. Slower ones end their connection with `timeout`. */
  readonly uploadBytesPerSecondMin: number
  /** Frames one connection may send at once. A client that comes back sends some for each of its documents. */
  readonly framesBurstMax: number
  /** Frames one connection may send in the long run. Beyond it the connection ends with `rate_limited`. */
  readonly framesPerSecondMax: number
  /** Documents one connection may ask for at once: all it may follow, when it comes back. */
  readonly subscribesBurstMax: number
  /** The same in the long run: each may load a document. Beyond it a request is refused with `rate_limited`. */
  readonly subscribesPerSecondMax: number
  /** What one request to subscribe may cost: a larger document counts as several requests, since the server has to put it together. */
  readonly subscribeBytesMax: number
  /** Documents one connection may follow at once. */
  readonly channelsMax: number
  /** Documents followed over all connections, counted per connection. Beyond it a request is refused with `rate_limited`. */
  readonly subscriptionsMax: number
  /** The same for one tenant. */
  readonly subscriptionsTenantMax: number
  /** Bytes of one document that may be under way to a client which has not said that it took them. */
  readonly windowBytesMax: number
  /** Bytes that wait in one socket before the rest waits outside, where it costs nothing. */
  readonly socketBytesMax: number
  /** Recent updates of one document that are kept encoded. Clients that are further behind are brought up to date from the log or by a snapshot. */
  readonly feedBytesMax: number
  /** The same over all documents. Beyond it a document that gets another update drops its own oldest. */
  readonly feedTotalBytesMax: number
  /** Changes merged into one update. */
  readonly updateChangesMax: number
  /** Changes of one document that wait to be stored. What is beyond it of a batch is refused with `rate_limited`. */
  readonly inboxChangesMax: number
  /** The same in bytes, for a batch that is not alone. */
  readonly inboxBytesMax: number
  /** Changes stored in one step. */
  readonly commitChangesMax: number
  /** How long a refused client has to wait. */
  readonly retryAfterMs: number
  /** One presence state, encoded by the application. It is sent to everybody in the document. */
  readonly presenceBytesMax: number
  /** Presence that is not renewed is forgotten after this time. */
  readonly presenceMsMax: number
  /**
   * What presence of one document may send to all its followers together. Beyond it updates are merged for longer.
   * One-off events may send as much again, and are refused beyond it.
   */
  readonly presenceBytesPerSecondMax: number
  /** States of presence that are kept, over all documents. Beyond it a new one is ignored. */
  readonly presenceTotalBytesMax: number
  /** The same for one tenant. */
  readonly presenceTenantBytesMax: number
  /** Large transfers that can be resumed after a lost connection, in bytes over all documents. */
  readonly transferBytesMax: number
  /** What was not asked for in this time leaves memory. A client whose connection was lost is back within the first tries. */
  readonly transferIdleMsMax: number
}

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
