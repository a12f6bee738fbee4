/** A write as LevelDB keeps it in a log or table. Of those with one key, the one with the highest number counts. */
export interface LevelWrite {
  readonly key: Uint8Array
  readonly sequence: number
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined
}

/** The kinds of write. */
export const DELETION = 0
export const VALUE = 1
