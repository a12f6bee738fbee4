/** Stable error codes for consistency tokens. In each case, the operation was not performed. */
export type TokenErrorCode =
  /** The token is damaged, has a later format, or comes from a cluster with another name or secret. */
  | 'TOKEN_INVALID'
  /** An earlier operation succeeded, but its token could not be issued. Continue with an older token or without one. */
  | 'TOKEN_INCOMPLETE'
  /** The node did not receive the token's writes in time. Retry, or use the node that issued the token. */
  | 'TOKEN_TIMEOUT'
  /** Too many operations are waiting for tokens on this node. Retry, or use another node. */
  | 'TOKEN_BUSY'

/** The reason why a node cannot honour a consistency token. */
export class TokenError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'TokenError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: TokenErrorCode

  constructor(code: TokenErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
