/** Default limits of an agent. */
export const natsKvLimits = {
  /** Maximum size of a node name, which is stored in a header of each of the node's entries. */
  nodeBytesMax: 128,
  /** Maximum key size. Key and bucket name form a subject, and servers limit a protocol line to 4 KiB. */
  keyBytesMax: 1_024,
  /** The highest valid Lamport time. A time close to the largest integer would make later writes impossible. */
  clockTicksMax: 4_503_599_627_370_496,
  /** The highest valid Lamport time in third-party operations. Large enough for milliseconds since 1970. */
  foreignTicksMax: 4_398_046_511_104,
  /** Message space reserved for headers and metadata. The bucket refuses values that exceed the remaining space. */
  envelopeBytes: 1_024,
  /** The number of Lamport times reserved as one block. After a crash, the block's unused times are skipped. */
  clockBlockTicks: 1_000,
  /** Maximum size of a batch of operations. A larger operation is published alone. */
  batchBytesMax: 32_768,
  /** Maximum unacknowledged operations that the server delivers. A batch counts as one. */
  ackPendingMax: 5_000,
  /**
   * Maximum data in flight to one reader. A server closes a connection with more than 64 MiB of pending data, and an
   * agent reads two streams at once.
   */
  readAheadBytes: 25_165_824,
  /** Maximum number of entries or operations processed concurrently. A large value counts as several entries. */
  entriesConcurrentMax: 1_024,
  /** How long Lamport timestamps are buffered, so that they can be stored in batches. */
  metaDelayMs: 20,
  /** The interval between agent heartbeats, which also detect when a broken link has recovered. */
  presenceMs: 500,
  /** An agent that sends no heartbeat for this long is considered disconnected. */
  absenceMs: 1_500,
  /** How long an agent writes after it last confirmed that it owns the bucket. A takeover needs up to two leases. */
  leaseMs: 5_000,
  /** Maximum number of tracked peers. */
  peersMax: 256,
  /** Maximum keys per response during a bucket comparison. */
  rowsMax: 2_000,
  /** How long the log retains operations. Sites that are disconnected for longer catch up by comparing buckets. */
  logDays: 7,
  /** Maximum size of the log of a bucket that is kept in memory. Beyond it, the oldest operations are dropped. */
  memoryLogBytesMax: 67_108_864,
} as const

/** The agent's limits. `natsKvLimits` describes them and has the defaults. */
export type NatsKvLimits = { readonly [Name in keyof typeof natsKvLimits]: number }
