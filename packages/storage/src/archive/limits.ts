/** Limits for backup, restore, import and migration. */
export const archiveLimits = {
  /** Maximum line size when reading an archive. Default 4 MiB, enough for `pieceCharsMax` escaped characters. */
  lineBytesMax: 4_194_304,
  /** Maximum length of a string on one line. Longer strings are split across lines. Default 262 144. */
  pieceCharsMax: 262_144,
  /**
   * Maximum memory for one document (changes, snapshot and attributes), and for any string that is split into pieces.
   * Documents are read and written whole, just as when they are opened. Default 1 GiB.
   */
  documentBytesMax: 1_073_741_824,
  /** Maximum number of documents written concurrently. Default 256, so that they share flushes. */
  inFlightDocumentsMax: 256,
  /** Maximum number of documents read concurrently. Default 16: further reads would only wait for a connection. */
  aheadDocumentsMax: 16,
  /** Maximum total size of documents being read or written. A larger document is processed alone. Default 16 MiB. */
  inFlightBytesMax: 16_777_216,
  /** Number of receipts written per batch. Default 500, the number of writes that can share a flush. */
  receiptsTogetherMax: 500,
  /** Page size for listing tenants, documents and receipts. Default 1 000. */
  pageItemsMax: 1_000,
  /** Number of log entries per read. Default 100, because an embedded store blocks other calls during a read. */
  pageEntriesMax: 100,
  /** Maximum number of attempts to read a document that keeps being compacted concurrently. Default 10. */
  readAttemptsMax: 10,
} as const

export type ArchiveLimits = { readonly [Name in keyof typeof archiveLimits]: number }
