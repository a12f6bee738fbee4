/** Stable codes of what a store refuses; adapters throw nothing else. */
export type StoreErrorCode =
  /** The commit was made on a version that is no longer the last, or on another incarnation. Read again, then retry. */
  | 'STORE_CONFLICT'
  /** An argument breaks the contract: no entries, a limit below 1, a cursor that is none. Nothing was changed. */
  | 'STORE_ARGUMENT'
  /** More writes wait than the store takes. Nothing of the commit was stored; try again later. */
  | 'STORE_BUSY'
  /** The store was closed. */
  | 'STORE_CLOSED'
  /** Another process holds the store, or has taken this one's owner slot. Nothing of the commit was stored. */
  | 'STORE_LOCKED'
  /** The medium failed; nothing of the commit may be assumed stored. `cause` has the driver's error. */
  | 'STORE_IO'
  /** No space is left: the disk, or the quota of the browser, is full. Nothing of the commit was stored. */
  | 'STORE_FULL'
  /**
   * The data was deleted, moved or replaced while the store was open: by the user, the browser or another program. Nothing of
   * the commit may be assumed stored. Open the store again; it may be a new one, with another store id.
   */
  | 'STORE_GONE'
  /** The connection was lost during the commit, or the browser did not answer, and whether it was stored could not be found out. Read before trying again. */
  | 'STORE_UNKNOWN'
  /** What is on the medium is not a store, is damaged, or is of a newer format. Nothing was changed. */
  | 'STORE_FORMAT'
  /**
   * The store was being filled from another one, or from a file, and that was interrupted. Run the same command again, or remove the
   * store.
   */
  | 'STORE_UNFINISHED'

/** A refusal or failure of a storage adapter. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
  readonly code: StoreErrorCode

  constructor(code: StoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/**
 * The data was a store and cannot be read as it was written, or a part of it is missing. No new store is made in its place: restore a
 * backup, or let a node fetch everything from the others.
 */
export class DamagedStoreError extends StoreError {
  readonly isDamaged = true
}

/** The package that a kind of store needs is not installed. The message names it and says how to install it. */
export class MissingDriverError extends StoreError {
  readonly isDriverMissing = true
}
