/** Stable error codes for store operations. Storage adapters throw no other errors. */
export type StoreErrorCode =
  /** The commit was based on an outdated version or another incarnation. Read again, then retry. */
  | 'STORE_CONFLICT'
  /** An argument is invalid: no entries, a limit below 1 or a malformed cursor. Nothing was changed. */
  | 'STORE_ARGUMENT'
  /** Too many writes are pending. The commit was not stored; try again later. */
  | 'STORE_BUSY'
  /** The store was closed. */
  | 'STORE_CLOSED'
  /** Another process holds the store or has taken over this process's right to write. The commit was not stored. */
  | 'STORE_LOCKED'
  /** An I/O error. Do not assume that the commit was stored. `cause` holds the driver's error. */
  | 'STORE_IO'
  /** The disk or the browser's storage quota is full. The commit was not stored. */
  | 'STORE_FULL'
  /**
   * The user, the browser or another program deleted, moved or replaced the data while the store was open. Do not
   * assume that the commit was stored. Reopen the store; it may be a new one with a different store id.
   */
  | 'STORE_GONE'
  /** The commit's outcome is unknown: the connection was lost or the browser timed out. Read before retrying. */
  | 'STORE_UNKNOWN'
  /** The data is not a Joinery store, is damaged, or has a newer format. Nothing was changed. */
  | 'STORE_FORMAT'
  /** An import from another store or a file was interrupted. Run the same command again, or remove the store. */
  | 'STORE_UNFINISHED'

/** Thrown when a storage adapter rejects an operation or fails to complete it. */
export class StoreError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'StoreError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  declare readonly code: StoreErrorCode

  constructor(code: StoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/**
 * An existing store is corrupt or incomplete. It is not replaced with a new one automatically: restore a backup, or let
 * a node fetch all data from its peers.
 */
export class DamagedStoreError extends StoreError {
  /** Distinguishes this error from other store errors without `instanceof`. */
  readonly isDamaged = true
}

/** The driver package for this store is not installed. The message names it and says how to install it. */
export class MissingDriverError extends StoreError {
  /** Distinguishes this error from other store errors without `instanceof`. */
  readonly isDriverMissing = true
}
