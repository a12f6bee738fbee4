/** Limits for backup, restore, import and migration. */
export const archiveLimits = {
  /** Size of an archive line, enforced while reading. Default 4 MiB, which fits a piece even if fully escaped. */
  lineBytesMax: 4_194_304,
  /** Characters of a string per line. Longer strings are split into one piece per line. Default 262 144. */
  pieceCharsMax: 262_144,
  /**
   * Memory for one document (changes, snapshot and attributes), and for any string that is split into pieces. Documents
   * are read and written whole, just as when they are opened. Default 1 GiB.
   */
  documentBytesMax: 1_073_741_824,
  /** Documents that are written at a time. Default 256, so that they share flushes. */
  inFlightDocumentsMax: 256,
  /** Documents read concurrently. Default 16: reads beyond a store's connection count would only queue. */
  aheadDocumentsMax: 16,
  /** Total bytes of documents being read or written. A larger document is processed alone. Default 16 MiB. */
  inFlightBytesMax: 16_777_216,
  /** Receipts written per batch. Default 500, the number of writes that can share a flush. */
  receiptsTogetherMax: 500,
  /** Names and heads listed at a time. Default 1 000. */
  pageItemsMax: 1_000,
  /** Log entries per read. Default 100, because an embedded store blocks other calls during a read. */
  pageEntriesMax: 100,
  /** Attempts to read a document that keeps being compacted concurrently. Default 10. */
  readAttemptsMax: 10,
} as const

export type ArchiveLimits = { readonly [Name in keyof typeof archiveLimits]: number }
