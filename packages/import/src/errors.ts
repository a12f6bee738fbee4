/** Why a document cannot be imported. */
export type ImportErrorCode =
  /** The data is damaged, or is not a document of that library. Check its origin, or use another copy. */
  | 'IMPORT_UNREADABLE'
  /** The update depends on others that are missing. Export the whole document. */
  | 'IMPORT_INCOMPLETE'
  /** A root does not fit its type, or exceeds a limit. Choose another type, skip the root, or change the source. */
  | 'IMPORT_UNSUPPORTED'
  /** The data shares no history with the document that was imported under this id. Import it under another id. */
  | 'IMPORT_UNRELATED'
  /** The result differs from the source at the path in the message. Skip that root, and report the difference. */
  | 'IMPORT_DIFFERS'

/** Thrown for a document that cannot be imported. */
export class ImportError extends Error {
  /** The name of the class. */
  override readonly name = 'ImportError'
  /** The cause of the failure. */
  readonly code: ImportErrorCode

  /** Creates an error with a code. */
  constructor(code: ImportErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
