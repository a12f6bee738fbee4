/** Default limits for the connections between servers that share a store. */
export const peerLimits = {
  /** If a peer is silent for this long after a write was forwarded to it, the sender stores the write itself. */
  answerMsMax: 500,
  /** The longer timeout for a peer that is busy but still responding, since duplicating its work adds load. */
  busyMsMax: 5_000,
  /** After a timeout, no writes are forwarded to that server for this long. */
  restMs: 5_000,
  /** How long to wait for a peer's changes before reading them from the store. Applies to busy peers too. */
  newsMsMax: 1_000,
  /** The maximum message size. Larger writes are not forwarded, and larger updates are read from the store. */
  messageBytesMax: 1_048_576,
  /** The maximum number of bytes queued for one peer. Beyond this, writes are stored locally instead of forwarded. */
  waitingBytesMax: 67_108_864,
  /** The maximum number of documents in one `follows` message. */
  followedPerMessageMax: 1_000,
} as const

/** The limits of connections between servers. `peerLimits` describes them and has the defaults. */
export type PeerLimits = { readonly [Name in keyof typeof peerLimits]: number }
