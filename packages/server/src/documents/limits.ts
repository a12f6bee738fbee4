/** The document service's limits and their defaults. */
export const serviceLimits = {
  /** Documents cached in memory. The least recently used are evicted first. */
  residentDocumentsMax: 10_000,
  /** Total encoded size of the cached documents. Their actual memory use is a few times larger. */
  residentBytesMax: 67_108_864,
  /** Total encoded size of past document states, cached for authors who are a few versions behind. */
  pastBytesMax: 16_777_216,
  /** An idle document is evicted from memory after this time. */
  residentIdleMsMax: 30_000,
  /**
   * Versions of each document kept in the log, which is how far back positions and `since` are valid. The log grows to
   * twice this length before the older half is compacted into the snapshot.
   */
  historyVersionsMin: 1000,
  /** Minimum interval between a document's compactions, unless its log is very long. Slow compactions extend it. */
  compactionMsMin: 5_000,
  /** Time for postponed compactions when the server stops, so that the next start has less to read. */
  lastFoldsMsMax: 2_000,
  /** Operations in one request. Each becomes a change, and all are stored in one commit. */
  requestOpsMax: 1000,
  /** Log entries read to report other nodes' operations in a write response. Callers page the log for the rest. */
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
   * Documents hidden by the policy that one page of a list may skip. Beyond that the request is refused, because a
   * cursor would reveal the id of a hidden document.
   */
  hiddenDocumentsMax: 100_000,
  /** Documents per tenant up to which live document lists work. Larger tenants must list over HTTP. */
  directoryDocumentsMax: 50_000,
  /** Documents in one client's live list. */
  listedDocumentsMax: 10_000,
  /** Distinct prefixes with open lists per tenant. Every commit scans them. */
  collectionsTenantMax: 64,
  /** Distinct fields across the lists of one prefix. Each field is duplicated in the documents' attributes. */
  collectionFieldsMax: 32,
  /** Total results of a tenant's distinct queries, each using 300 bytes of memory. Further lists are refused. */
  collectionMatchesMax: 1_000_000,
  /** How far ahead of the server a timestamp may be, in milliseconds. */
  clockDriftMsMax: 60_000,
} as const

export type ServiceLimits = { readonly [Name in keyof typeof serviceLimits]: number }

/** Interval between rounds of commits while several clients write at once. A single writer never waits. */
export const commitGatherMsMax = 5
/** Maximum size of the changes sent to catch up from a version vector. Beyond it, the client gets a snapshot. */
export const vectorCatchUpBytesMax = 4_194_304
/** Compaction runs in a worker thread if the snapshot and later changes total at least this size. */
export const compactionThreadBytesMin = 16_384
/** Log entries that a compaction reads at a time. Edits wait for one such page, about half a millisecond. */
export const compactionPageEntriesMax = 64
/** Size of the log entries that a compaction caches for its checkpoints. Entries beyond it are read twice. */
export const compactionLogBytesMax = 8_388_608
/** The compaction thread ends after this long without work, which frees its memory. */
export const compactionThreadIdleMsMax = 60_000
