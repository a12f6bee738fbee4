/** Stable error codes for backup, restore, import and migration. */
export type DataErrorCode =
  /** The target contains other data and was not modified. Use an empty store. */
  | 'DATA_TARGET_NOT_EMPTY'
  /** The source and target are the same store. Use a different target. */
  | 'DATA_TARGET_IS_SOURCE'
  /** The source and target differ because another program wrote to one of them. Stop that program and retry. */
  | 'DATA_DIFFERS'
  /** The operation was interrupted. Run the same command again to resume it. */
  | 'DATA_INTERRUPTED'
  /** The line numbered `line` is damaged or has invalid content. Use another copy of the file. */
  | 'DATA_DAMAGED'
  /** The file is truncated, or writing it was interrupted. Use another copy of the file. */
  | 'DATA_TRUNCATED'
  /** The file is not an archive, or has a newer format. Use the Joinery version that wrote it, or a later one. */
  | 'DATA_FORMAT'
  /** The archive contains only part of a store. Use `joinery import`, which adds documents to a store. */
  | 'DATA_NOT_BACKUP'
  /** The document exists or was deleted in the store. Choose an action with `--existing`, or use another store. */
  | 'DATA_EXISTS'
  /** There is no such document or tenant. */
  | 'DATA_NOT_FOUND'

export interface DataErrorOptions extends ErrorOptions {
  /** The 1-based line number in the file. */
  readonly line?: number
}

/** An error during backup, restore, import or migration. */
export class DataError extends Error {
  override readonly name = 'DataError'
  readonly code: DataErrorCode
  readonly line: number | undefined

  constructor(code: DataErrorCode, message: string, options: DataErrorOptions = {}) {
    super(options.line === undefined ? message : `line ${options.line}: ${message}`, { cause: options.cause })
    this.code = code
    this.line = options.line
  }
}
