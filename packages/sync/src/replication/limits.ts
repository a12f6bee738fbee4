/** Limits and timings of replication between nodes. `replicationLimits` holds the defaults. */
export interface ReplicationLimits {
  /** Maximum message size. Larger payloads are sent in pieces, so that none blocks its connection for long. */
  readonly messageBytesMax: number
  /** Maximum size of a message after decompression. */
  readonly inflatedBytesMax: number
  /** Maximum documents per message. The rest go into the next message. */
  readonly messageLivesMax: number
  /** Maximum changes per document in one message. */
  readonly messageChangesMax: number
  /** Number of batched changes that triggers an immediate push. */
  readonly batchChangesMax: number
  /** How long to collect changes after sending a batch, before sending the next one. */
  readonly batchMs: number
  /** Number of peers that a new change is pushed to. */
  readonly fanout: number
  /**
   * A change is forwarded at most `hopsMax` + 2 × log2(members) times. This is only a safeguard: normally a change
   * stops spreading because every node has it.
   */
  readonly hopsMax: number
  /** Delay before an unacknowledged push is retried. Starts doubling after the seventh retry. */
  readonly pushRetryMs: number
  /** Maximum attempts to send a push to a peer. After that, anti-entropy delivers the changes. */
  readonly pushTriesMax: number
  /** Maximum unacknowledged pushes across all peers. Above this, the oldest is left to anti-entropy. */
  readonly pushesMax: number
  /** Maximum total size of unacknowledged pushes. */
  readonly pushesBytesMax: number
  /** The shortest interval between comparisons with peers, used after any difference and after a local write. */
  readonly antiEntropyMinMs: number
  /** The longest interval between comparisons. The interval doubles up to this while nothing differs. */
  readonly antiEntropyMaxMs: number
  /** A request for missing changes is repeated after this time. */
  readonly askAgainMs: number
  /** Maximum sketch cells per digest message. */
  readonly digestCellsMax: number
  /** Maximum sketch size before falling back to ranges. Reached if most documents differ or the peer is malicious. */
  readonly digestCellsTotalMax: number
  /** Maximum number of partly decoded digests, one per peer. Above this, the oldest is dropped and must restart. */
  readonly digestsMax: number
  /** If both nodes have at most this many documents, they exchange all frontiers directly, saving a round trip. */
  readonly shortListMax: number
  /** Maximum ranges or range entries per message. */
  readonly rangesMax: number
  /** Maximum version vector entries per message. Longer vectors are paginated. */
  readonly vectorEntriesMax: number
  /** Maximum documents in memory. Others are loaded on demand. */
  readonly documentsLoadedMax: number
  /** Maximum documents per node; a deleted one counts as a quarter. Further ones are refused, even from peers. */
  readonly livesMax: number
  /** Maximum bytes waiting to be stored. Above this, local writes are refused and peers must resend changes. */
  readonly unstoredBytesMax: number
  /** Delay before a failed write is retried. */
  readonly writeAgainMs: number
  /** A document is compacted when its stored size reaches both this value and four times its last snapshot. */
  readonly foldBytesMin: number
  /** Total size of large payloads held for peers to fetch in pieces. Above this, no new transfer starts. */
  readonly transfersBytesMax: number
  /**
   * Maximum snapshot size. A larger document replicates only change by change, so nodes that join later do not receive
   * it. This is logged as an error.
   */
  readonly lifeBytesMax: number
  /** Delay before requesting a change's missing dependencies, which are usually already in transit. */
  readonly askAfterMs: number
  /** Maximum total size of changes waiting for dependencies. Further ones are dropped, and peers resend them. */
  readonly earlyBytesMax: number
  /** Number of requests for missing dependencies, with backoff, before the dependent changes are dropped. */
  readonly askTriesMax: number
  /** Minimum interval between fork removals per document. Limits the full rebuilds a malicious member can force. */
  readonly cutAgainMs: number
  /** How often the state of one document is compared with a peer's, to find silent corruption. */
  readonly scrubMs: number
  /** Sustained rate of repair traffic per peer. Excess messages are dropped and requested again. */
  readonly repairBytesPerSecondMax: number
  /** Burst size of repair traffic per peer. */
  readonly repairBurstBytesMax: number
  /** How often a node pings another member. */
  readonly probeMs: number
  /** Approximate interval for pinging a dead member and sending a page of the member list. */
  readonly gossipIntervalMs: number
  /** A dead member is forgotten after this time. It becomes a member again when it sends a message. */
  readonly deadMemberMsMax: number
  /** Changes newer than this are not sent as repairs, because they are still being pushed. */
  readonly repairAgeMs: number
  /** Interval at which presence is forwarded. Updates that arrive in between are batched. */
  readonly presenceMs: number
  /** Presence expires if it is not renewed within this time. Several times the heartbeat interval. */
  readonly presenceMsMax: number
  /** Maximum number of known members, and of entries in the roster. */
  readonly membersMax: number
}

export const replicationLimits: ReplicationLimits = {
  messageBytesMax: 262_144,
  inflatedBytesMax: 1_048_576,
  messageLivesMax: 1_000,
  messageChangesMax: 10_000,
  batchChangesMax: 100,
  batchMs: 50,
  fanout: 3,
  hopsMax: 10,
  pushRetryMs: 350,
  pushTriesMax: 8,
  pushesMax: 10_000,
  pushesBytesMax: 67_108_864,
  antiEntropyMinMs: 1_000,
  antiEntropyMaxMs: 30_000,
  askAgainMs: 300,
  digestCellsMax: 2_048,
  digestCellsTotalMax: 16_384,
  digestsMax: 64,
  shortListMax: 4,
  rangesMax: 4_096,
  vectorEntriesMax: 4_096,
  documentsLoadedMax: 1_000,
  livesMax: 1_000_000,
  unstoredBytesMax: 67_108_864,
  writeAgainMs: 1_000,
  foldBytesMin: 262_144,
  transfersBytesMax: 67_108_864,
  lifeBytesMax: 268_435_456,
  askAfterMs: 150,
  earlyBytesMax: 67_108_864,
  askTriesMax: 16,
  cutAgainMs: 1_000,
  scrubMs: 10_000,
  repairBytesPerSecondMax: 4_194_304,
  repairBurstBytesMax: 8_388_608,
  probeMs: 1_000,
  gossipIntervalMs: 5_000,
  deadMemberMsMax: 259_200_000,
  repairAgeMs: 500,
  presenceMs: 1_000,
  presenceMsMax: 30_000,
  membersMax: 16_384,
}

/** Maximum length of a node or region name. */
export const nodeIdBytesMax = 128
/** Maximum length of a member's address list: two 128-byte addresses separated by a space. */
export const memberAddressBytesMax = 257
/** Maximum length of a store id in the roster. */
export const storeIdBytesMax = 256
/** Maximum length of a document id in messages between nodes. */
export const documentIdBytesMax = 512
/** Maximum size of one node's presence state, which every node keeps in memory. */
export const presenceBytesMax = 1_024
/** Maximum fork proofs per message. The rest go into the next message. */
export const forksPerMessageMax = 64
/** Number of recent forks listed in the node status. Documents keep all of their forks regardless. */
export const forksListedMax = 1_000
/**
 * Number of recent chain checks kept per actor and unsigned document. Each adds five bytes to every snapshot. Older
 * forks cannot be resolved.
 */
export const chainChangesMax = 1_024
/**
 * Maximum renamed actors per document and per message. Further forks are not resolved. Honest nodes stay far below this
 * limit. It guards against forged renames, each of which makes every node rewrite the document.
 */
export const renamedActorsMax = 256
/** Maximum actors in a tombstone's frontier. Above this, a deletion also discards concurrent changes. */
export const seenActorsMax = 1_024
/** Maximum member entries per message. */
export const membersPerMessageMax = 256
/** Maximum regions in a node's report of its links. Gateways to further regions are chosen by hash. */
export const reportedRegionsMax = 64
/** Maximum number of earlier recipients that a push lists. */
export const toldMax = 64
/** Shorter messages are not deflated, since they would hardly become smaller. */
export const deflateMessageBytesMin = 256
