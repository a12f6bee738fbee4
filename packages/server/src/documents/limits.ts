/** The document service's limits and their defaults. */
export const serviceLimits = {
  /** Maximum number of documents cached in memory. The least recently used are evicted first. */
  residentDocumentsMax: 10_000,
  /**
   * Maximum weight of a document: its encoded size, with extra for structure such as records. It takes two to five
   * times as much memory. On Node.js, the default is a sixteenth of the heap, here of 4 GiB.
   */
  documentBytesMax: 268_435_456,
  /** Total weight of the cached documents. On Node.js, the default is proportional to the heap, here of 4 GiB. */
  residentBytesMax: 335_544_320,
  /**
   * Total weight of the past states cached for requests with `since`, and again of those for branches. On Node.js, the
   * default is proportional to the heap, here of 4 GiB.
   */
  pastBytesMax: 67_108_864,
  /** An idle document is evicted from memory after this time. */
  residentIdleMsMax: 30_000,
  /**
   * Number of versions kept in each document's log, which is how far back positions and `since` are valid. The log
   * grows to twice this length before the older half is compacted into the snapshot. So are the versions that are
   * older than 30 days and than `checkpointKeptMs`.
   */
  historyVersionsMin: 1000,
  /** Minimum interval between a document's compactions. Extended after a slow one, and ignored for a very long log. */
  compactionMsMin: 5_000,
  /**
   * Minimum interval between a document's commits while clients send a stream of changes, as in a drag. Others see
   * those changes that much later. The default of 0 commits at once.
   */
  commitIntervalMs: 0,
  /** Time allowed for queued and postponed compactions at shutdown, so that the next start has less to read. */
  lastFoldsMsMax: 2_000,
  /** Maximum number of operations in one request. Each becomes a change, and all are stored in one commit. */
  requestOpsMax: 1000,
  /**
   * Maximum number of nodes that one request may create, including copies and the results of converting rich text. A
   * node is about one edited container, record field or block. On Node.js, the default is lower for a heap under 1.3
   * GiB.
   */
  requestNodesMax: 160_000,
  /** Like `requestNodesMax`, for the bytes of text and strings. */
  requestBytesMax: 33_554_432,
  /** Maximum log entries read to list other nodes' operations in a response. Clients must page through the rest. */
  answerOpsMax: 100,
  /** How long an opaque idempotency key is remembered, in milliseconds. */
  receiptMsMax: 86_400_000,
  /**
   * Longest response, in characters, stored in full for an opaque idempotency key. For longer ones only metadata is
   * stored, and a retry gets the current document.
   */
  receiptLengthMax: 1_024,
  /** Timeout for a policy call. When it expires, the request is refused and can be retried. */
  policyMsMax: 5_000,
  /**
   * Maximum number of documents that the policy may hide from one page of a list. Beyond that the request is refused,
   * because a cursor would reveal the id of a hidden document.
   */
  hiddenDocumentsMax: 100_000,
  /** Maximum number of documents under the prefix of a live list. Larger sets must be listed over HTTP. */
  directoryDocumentsMax: 50_000,
  /** Maximum number of documents in one client's live list. */
  listedDocumentsMax: 10_000,
  /** Maximum number of distinct id prefixes among a tenant's open lists. Every commit scans them. */
  collectionsTenantMax: 64,
  /** Maximum number of distinct fields across the lists of one prefix. Each is copied into document attributes. */
  collectionFieldsMax: 32,
  /** Maximum number of results (300 bytes each) across a tenant's distinct queries. Further lists are refused. */
  collectionMatchesMax: 1_000_000,
  /** How far ahead of the server a timestamp may be, in milliseconds. */
  clockDriftMsMax: 60_000,
} as const

/** The document service's limits. `serviceLimits` describes them and has the defaults. */
export type ServiceLimits = { readonly [Name in keyof typeof serviceLimits]: number }

/** Maximum size of the changes sent to catch up from a version vector. Beyond it, the client gets a snapshot. */
export const vectorCatchUpBytesMax = 4_194_304
/**
 * Compaction runs in a worker thread if the snapshot and later changes total at least this size. A smaller one takes
 * steps of a few milliseconds, which is not worth the thread's memory.
 */
export const compactionThreadBytesMin = 262_144
/** Log entries per compaction read (about 0.5 ms of work). A compaction that has fallen behind reads more. */
export const compactionPageEntriesMax = 64
/** Maximum total size of the log entries that a compaction caches for checkpoints. Further entries are read twice. */
export const compactionLogBytesMax = 8_388_608
/** The compaction thread exits after being idle for this long, to free its memory. */
export const compactionThreadIdleMsMax = 60_000
