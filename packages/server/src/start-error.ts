/** Startup errors specific to the sync server, with advice for the operator. */
export type ServerStartErrorCode =
  /** The token options are invalid. They need an issuer, an audience, and either a key set or a secret. */
  | 'START_TOKENS_INVALID'
  /** The token key set file cannot be read, or is not a JSON Web Key Set. */
  | 'START_KEY_SET_INVALID'
  /** The store lacks changes of access that were made in a related store, or is a copy without its access log. */
  | 'START_STORE_SUPERSEDED'

/** Thrown when a server cannot start, with advice for the operator. */
export class ServerStartError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'ServerStartError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: ServerStartErrorCode
  /** What to do about the error. */
  readonly advice: string

  constructor(code: ServerStartErrorCode, message: string, advice: string) {
    super(message)
    this.code = code
    this.advice = advice
  }
}
