/** Default limits of transports between nodes. */
export const nodeTransportLimits = {
  /** Maximum message size. Larger messages are refused before they are buffered. */
  messageBytesMax: 262_144,
  /** Maximum frame size before the peer is authenticated, which limits the memory that unknown peers can use. */
  strangerFrameBytesMax: 1_024,
  /** Timeout for the TLS and node handshakes together. */
  handshakeMsMax: 10_000,
  /** Maximum pending handshakes. Above this, the oldest connection is closed. */
  handshakesMax: 64,
  /** Maximum pending handshakes from one address, so that one machine cannot block all others. */
  handshakesPerAddressMax: 16,
  /** Maximum open connections. At the limit, incoming connections are refused and no new ones are dialled. */
  connectionsMax: 1_024,
  /** Maximum number of remembered node addresses. Above this, the oldest is dropped. */
  addressesMax: 16_384,
  /** Maximum bytes buffered for one node. Further messages are dropped, and replication recovers from the loss. */
  waitingBytesMax: 4_194_304,
  /** Maximum bytes buffered for a node that is still being dialled. */
  dialledBytesMax: 1_048_576,
  /** A ping is sent after this long without outgoing data. */
  pingMs: 5_000,
  /** A connection is dropped after this long without incoming data, which means three missed pings. */
  silentMsMax: 16_000,
  /** A connection is dropped if the peer reads none of the buffered data for this long. */
  stalledMsMax: 16_000,
  /** A connection is closed after this long without a message. The next message opens a new one. */
  idleMsMax: 300_000,
  /** Initial backoff after a failed dial, before jitter. Doubles with each failure. */
  redialMsMin: 200,
  /** Maximum backoff between dials, so that a returning node is found quickly. */
  redialMsMax: 10_000,
  /** Sustained message rate from one node. Above it, reading is throttled, which applies backpressure. */
  receivedMessagesPerSecondMax: 5_000,
  /** Sustained byte rate from one node. Above it, reading is throttled. */
  receivedBytesPerSecondMax: 33_554_432,
} as const

/** The limits of connections between nodes. */
export type NodeTransportLimits = { readonly [Name in keyof typeof nodeTransportLimits]: number }

/** Maximum length of a node or region name. */
export const nodeNameBytesMax = 128
/** Maximum length of a cluster name. */
export const clusterNameBytesMax = 128
/** Maximum length of a node address, which is included in membership updates. */
export const addressBytesMax = 128
/** Minimum length of a cluster secret. Anyone able to connect could try to guess a shorter one. */
export const secretBytesMin = 32
