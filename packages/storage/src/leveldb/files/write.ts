/** A write as stored in a LevelDB log or table. For each key, the highest sequence number wins. */
export interface LevelWrite {
  readonly key: Uint8Array
  readonly sequence: number
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined
}

/** LevelDB's type codes for a delete and a put. */
export const DELETION = 0
export const VALUE = 1
