/** Default limits of a node. The engine and the transports have their own limits. */
export const nodeLimits = {
  /** The number of document summaries read in parallel when the node starts. */
  startReadsMax: 16,
  /** The page size for listing the store's documents at startup. */
  startPageLivesMax: 1_000,
  /** The number of log entries read at a time when loading a document. */
  readEntriesMax: 1_000,
  /** Maximum number of callers waiting for another node to confirm a change. Further callers are rejected. */
  replicationWaitersMax: 10_000,
  /** How long a write that must be `replicated` waits for another node to confirm it. */
  replicationMsMax: 10_000,
  /** How long a write waits for a second copy by default. Then it succeeds with one. */
  secondCopyMsMax: 2_000,
  /** Maximum number of log lines per second, so that a peer that is repeatedly refused cannot fill the disk. */
  logLinesPerSecondMax: 10,
  /** Maximum number of log lines in one burst. */
  logLinesBurstMax: 100,
  /** Interval between searches for expired deleted content. The first begins at a random time in its second half. */
  expirySweepMs: 3_600_000,
  /** How long a stopping node waits for its pending writes. */
  stopMsMax: 10_000,
  /** How long a leaving node waits for a peer to receive all of its data, or for its shards to make progress. */
  handOverMsMax: 30_000,
} as const

/** A node's limits. `nodeLimits` describes them and has the defaults. */
export type NodeLimits = { readonly [Name in keyof typeof nodeLimits]: number }

/** Maximum size of a key, secret or allow-list file. */
export const keyFileBytesMax = 1_048_576

/** Maximum length of a document name in UTF-8 bytes. */
export const documentNameBytesMax = 256
