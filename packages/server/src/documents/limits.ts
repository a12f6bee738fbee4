/** Limits of the document service: name with its unit last, default, reason. */
export const serviceLimits = {
  /** Documents kept open in memory, least recently used out first. */
  residentDocumentsMax: 10_000,
  /** The same in bytes, counted as what the documents were made of: in memory they take a few times as much. */
  residentBytesMax: 67_108_864,
  /** The same for earlier states of documents, which are kept for authors who are a few versions behind. */
  pastBytesMax: 16_777_216,
  /** An idle document leaves memory after this time. */
  residentIdleMsMax: 30_000,
  /**
   * Versions of each document that stay in the log. Positions and `since` reach back this far. The log grows to twice this length before the older half is
   * compacted into the snapshot.
   */
  historyVersionsMin: 1000,
  /** Least time between two compactions of a document, unless its log has grown very long. One that took long is followed by a longer rest. */
  compactionMsMin: 5_000,
  /** Time for postponed compactions when the server stops, so that the next start has less to read. */
  lastFoldsMsMax: 2_000,
  /** Operations in one request. Each becomes a change, and all are stored in one commit. */
  requestOpsMax: 1000,
  /** Log entries read for the operations of others in the answer to a write. Callers read the rest from the log, page by page. */
  answerOpsMax: 100,
  /** How long an opaque idempotency key is remembered, in milliseconds. */
  receiptMsMax: 86_400_000,
  /** For longer answers, in characters, only the state is stored under an opaque idempotency key. A retry gets the document as it is then. */
  receiptLengthMax: 1_024,
  /** A policy that takes longer to answer has failed. The request is refused, and can be tried again. */
  policyMsMax: 5_000,
  /**
   * Documents hidden by the policy that are skipped for one page of a list. Beyond that the request is refused, because a cursor would contain the id of a
   * hidden document.
   */
  hiddenDocumentsMax: 100_000,
  /** Documents of a tenant whose people are told live which documents they may open. People of larger tenants list them over HTTP. */
  directoryDocumentsMax: 50_000,
  /** Documents that one client is told of in this way. */
  listedDocumentsMax: 10_000,
  /** Prefixes of which clients of one tenant have lists open. Each commit looks through them. */
  collectionsTenantMax: 64,
  /** Different fields that lists of one prefix show. Each is stored once more beside the documents. */
  collectionFieldsMax: 32,
  /** Documents in the answers to all different queries of a tenant, counted per query: each takes 300 bytes of memory. Beyond it a further list is refused. */
  collectionMatchesMax: 1_000_000,
  /** How far ahead of the server a timestamp may be, in milliseconds. */
  clockDriftMsMax: 60_000,
} as const

export type ServiceLimits = { readonly [Name in keyof typeof serviceLimits]: number }

/** Interval between rounds of commits while several clients write at once. A single writer never waits. */
export const commitGatherMsMax = 5
/** Changes that a client is sent after its version vector. If it lacks more, it gets a snapshot. */
export const vectorCatchUpBytesMax = 4_194_304
/** Size of a snapshot and the changes after it from which they are compacted in a worker thread. */
export const compactionThreadBytesMin = 16_384
/** Log entries that a compaction reads at a time. Edits wait for one such page, about half a millisecond. */
export const compactionPageEntriesMax = 64
/** Log entries that a compaction keeps in memory for its checkpoints. Further ones are read twice. */
export const compactionLogBytesMax = 8_388_608
/** The compaction thread ends after this long without work, which frees its memory. */
export const compactionThreadIdleMsMax = 60_000
