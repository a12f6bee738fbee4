import { defaultQueueLimits, type QueueLimits } from '../common/limits.ts'

/** Limits specific to the key-value store. */
const ownKeyValueLimits = {
  /**
   * Maximum length of a value, excluding a header of about 30 characters. Longer records span several values. Default
   * 500 000, because AsyncStorage on Android cannot read values of 2 MB.
   */
  valueLengthMax: 500_000,
  /** The number of journal records that triggers a rewrite, since opening must read every record. Default 1 000. */
  journalRecordsMax: 1_000,
  /** Minimum journal length for a size-triggered rewrite, to avoid churn in small stores. Default 65 536 characters. */
  journalLengthMin: 65_536,
} as const

/** The limits of a key-value store and its write queue. */
export type KeyValueLimits = QueueLimits & { readonly [Name in keyof typeof ownKeyValueLimits]: number }

export const defaultKeyValueLimits: KeyValueLimits = { ...defaultQueueLimits, ...ownKeyValueLimits }
