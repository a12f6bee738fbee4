/** Default limits for live documents. */
export const defaultLiveLimits = {
  /** Maximum unsent changes per document. Beyond it, `change` throws `CLIENT_QUEUE_FULL`. */
  pendingChangesMax: 100_000,
  /** Maximum entries in a document's local log before it is compacted into a snapshot. Bounds the load time. */
  journalEntriesMax: 2_000,
  /** Maximum size of a document's local log before it is compacted. */
  journalBytesMax: 4_194_304,
  /** Maximum entries per storage commit, so that a long queue does not produce a commit that takes seconds. */
  stepEntriesMax: 1_000,
  /** Maximum write delay for acknowledgements and undo steps, whose loss costs no edit. */
  markDelayMs: 1_000,
  /** Initial delay before retrying a failed storage write. It doubles with each failure. */
  storageRetryMsMin: 100,
  /** Maximum storage retry delay. The client notices within this time that a full disk has space again. */
  storageRetryMsMax: 30_000,
  /** Clock skew up to this size is not corrected. It is roughly the latency of a slow network. */
  clockToleranceMs: 2_000,
  /** Initial reconnect delay. It doubles with each failure, and jitter shortens it by up to half. */
  connectRetryMsMin: 250,
  /** Maximum reconnect delay. The client notices within this time that the network is back. */
  connectRetryMsMax: 30_000,
  /** Timeout after which a pending `auth` call is reported in the status and retried. A late result is still used. */
  authTimeoutMs: 30_000,
  /** Maximum number of connections to the server. Each carries up to 1,000 documents by default. */
  connectionsMax: 16,
  /** How many closed documents may be reopened at once to send their edits. Each is loaded fully into memory. */
  sendingDocumentsMax: 16,
  /** Minimum interval between presence updates. Throttles pointer events while keeping movement smooth. */
  presenceMsMin: 50,
  /** Presence expires if it is not renewed within this time. Matches the server's limit. */
  presenceMsMax: 60_000,
  /** Maximum JSON size of a presence state, which is sent to all peers. Matches the server's limit. */
  presenceBytesMax: 4_096,
  /** Timeout for deletions and other HTTP requests about documents. */
  deleteTimeoutMs: 20_000,
  /** How long `close` waits for the server to store more of the edits and files that exist only in memory. */
  closeTimeoutMs: 10_000,
  /** The maximum number of undo steps, and of redo steps, that are saved across a restart or page reload. */
  undoStepsMax: 100,
  /** Maximum length of the saved undo steps, in UTF-16 units; the oldest are dropped. Web Storage holds a few MB. */
  undoTextLengthMax: 262_144,
  /** A document that has no unsent edits and was not opened for this long is removed from the device. */
  idleDocumentMsMax: 7_776_000_000,
} as const

/** The client's limits. `defaultLiveLimits` describes them and has the defaults. */
export type LiveLimits = { readonly [Name in keyof typeof defaultLiveLimits]: number }
