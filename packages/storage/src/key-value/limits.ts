import { defaultQueueLimits, type QueueLimits } from '../common/limits.ts'

/** Limits specific to the key-value store. */
const ownKeyValueLimits = {
  /**
   * Characters per value, excluding a header of about 30. Longer records span several values. Default 500 000, because
   * AsyncStorage on Android cannot read values of 2 MB.
   */
  valueLengthMax: 500_000,
  /** Journal records that trigger a rewrite, since opening must read every record. Default 1 000. */
  journalRecordsMax: 1_000,
  /** Journal characters below which size never triggers a rewrite, to spare small stores. Default 65 536. */
  journalLengthMin: 65_536,
} as const

export type KeyValueLimits = QueueLimits & { readonly [Name in keyof typeof ownKeyValueLimits]: number }

export const defaultKeyValueLimits: KeyValueLimits = { ...defaultQueueLimits, ...ownKeyValueLimits }
