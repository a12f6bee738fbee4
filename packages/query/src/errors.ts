/** Stable error codes for queries. */
export type QueryErrorCode =
  /** The query is malformed or exceeds a limit. The message identifies what to correct. */
  | 'QUERY_INVALID'
  /** The cursor is malformed, or belongs to another query or sort order. Start again without a cursor. */
  | 'QUERY_CURSOR_INVALID'

/** The error class of this package. `code` is stable; the message is human-readable. */
export class QueryError extends Error {
  override readonly name = 'QueryError'
  readonly code: QueryErrorCode
  /** The offset of the error in the query text. */
  readonly at: number | undefined

  constructor(code: QueryErrorCode, message: string, at?: number) {
    super(message)
    this.code = code
    this.at = at
  }
}
