/** Default limits for encrypted documents. */
export const defaultEncryptionLimits = {
  /** Edits made within this time share an envelope, which saves signatures. With browser storage, the default is 0. */
  envelopeMsMin: 50,
  /** The number of small envelopes at which a device packs them into one. Bounds the signatures to verify on load. */
  looseEnvelopesMax: 200,
  /** A snapshot is written when the changes since the last one exceed both this size and twice the document's. */
  changeBytesMax: 262_144,
  /** A device compacts after a random delay of up to this time, so that others rarely do the same work. */
  compactionDelayMsMax: 3_000,
  /** Interval at which a device checks identities for new keys. */
  identityCheckMs: 60_000,
  /** The same interval while the device waits for approval, or after a failure. */
  identityRetryMs: 1_000,
  /** Interval at which a device checks whether contacts have new keys, for the documents that are closed. */
  contactCheckMs: 3_600_000,
  /** How long `doc.ready` waits for the server if the device has no copy, and so cannot know the document's key. */
  firstCopyMsMax: 5_000,
  /** Maximum documents that a collection opens at once to read their listed fields. */
  listReadsMax: 8,
  /** Interval at which a collection rereads a closed document that keeps changing, and stores its rows. */
  listRefreshMsMin: 1_000,
  /** Maximum members of a document. Removing one stores about 1.6 kB for each of the others. */
  membersMax: 250,
} as const

/** The limits for encrypted documents. `defaultEncryptionLimits` describes them and has the defaults. */
export type EncryptionLimits = { readonly [Name in keyof typeof defaultEncryptionLimits]: number }
