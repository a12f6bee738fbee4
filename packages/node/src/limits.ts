/** Default limits of a node. The engine and the transports have their own limits. */
export const nodeLimits = {
  /** Summaries of documents that are read in parallel when the node starts. */
  startReadsMax: 16,
  /** Documents in one page of the store's list. */
  startPageLivesMax: 1_000,
  /** Log entries of a document that are read at a time. */
  readEntriesMax: 1_000,
  /** Callers that may wait at once for another node to confirm a change. Further callers are rejected. */
  replicationWaitersMax: 10_000,
  /** How long a caller waits for the confirmation of a change by another node. */
  replicationMsMax: 10_000,
  /** Log lines per second about other nodes, so that a node that is refused again and again cannot fill the disk. */
  logLinesPerSecondMax: 10,
  /** Log lines about other nodes allowed in one burst. */
  logLinesBurstMax: 100,
  /** How long a stopping node waits for its pending writes. */
  stopMsMax: 10_000,
  /** How long a leaving node waits until another one has all its content. */
  handOverMsMax: 30_000,
} as const

export type NodeLimits = { readonly [Name in keyof typeof nodeLimits]: number }

/** Maximum size of a key, secret or allow-list file. */
export const keyFileBytesMax = 1_048_576

/** Maximum length of a document name in UTF-8 bytes. */
export const documentNameBytesMax = 256
