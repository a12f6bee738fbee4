/** Limits of live documents: name with its unit last, default, reason. */
export const defaultLiveLimits = {
  /** Changes of one document that the server has not stored. Beyond it `change` is refused with `CLIENT_QUEUE_FULL`. */
  pendingChangesMax: 100_000,
  /** Entries of a document's log on the device before they are folded into a snapshot: what opening it has to read. */
  journalEntriesMax: 2_000,
  /** The same in bytes. */
  journalBytesMax: 4_194_304,
  /** Entries stored in one step, so that a long queue does not make one step that takes seconds. */
  stepEntriesMax: 1_000,
  /** What the server has, too, is written within this time: its acknowledgements, and in pages the updates and edits of a burst. */
  markDelayMs: 1_000,
  /** First wait before a failed write to the storage is tried again; each failure doubles it. */
  storageRetryMsMin: 100,
  /** Longest such wait: the client notices within this time that a full disk has room again. */
  storageRetryMsMax: 30_000,
  /** The device's clock may differ from the server's by this much before it is corrected: about what a slow network adds. */
  clockToleranceMs: 2_000,
  /** First wait before a connection is tried again; each failure doubles it, and up to half of it is left out at random. */
  connectRetryMsMin: 250,
  /** Longest such wait: a client that comes back online notices within this time. */
  connectRetryMsMax: 30_000,
  /** A call of `auth` that takes longer is reported in the status and repeated. Its late answer still counts. */
  authTimeoutMs: 30_000,
  /** Connections to the server. Each carries up to 1,000 documents by default; further documents use the next one. */
  connectionsMax: 16,
  /** Documents that are open at a time only to send edits from before they were closed: each is in memory as a whole. */
  sendingDocumentsMax: 16,
  /** Presence is sent at most this often: more than people see, less than pointers move. */
  presenceMsMin: 50,
  /** Presence that is not renewed for this long is forgotten, as at the server. */
  presenceMsMax: 60_000,
  /** One presence state as JSON, as at the server: it is sent to all clients in the document. */
  presenceBytesMax: 4_096,
  /** A deletion without an answer is given up after this time. */
  deleteTimeoutMs: 20_000,
  /** Undo steps in each direction that survive the end of the process or page. */
  undoStepsMax: 100,
  /** All of these as text, in UTF-16 units; the oldest are left out. A page has a few MB for texts of this kind. */
  undoTextLengthMax: 262_144,
  /** A document that was not opened for this long and has no unsent edits is removed from the device: the server has it. */
  idleDocumentMsMax: 7_776_000_000,
} as const

export type LiveLimits = { readonly [Name in keyof typeof defaultLiveLimits]: number }
