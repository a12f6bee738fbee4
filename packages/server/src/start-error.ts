/** Startup errors specific to the sync server, with advice for the operator. */
export type ServerStartErrorCode =
  /** The token options are invalid. They need an issuer, an audience, and either a key set or a secret. */
  | 'START_TOKENS_INVALID'
  /** The token key set file cannot be read, or is not a JSON Web Key Set. */
  | 'START_KEY_SET_INVALID'

export class ServerStartError extends Error {
  override readonly name = 'ServerStartError'
  readonly code: ServerStartErrorCode
  readonly advice: string

  constructor(code: ServerStartErrorCode, message: string, advice: string) {
    super(message)
    this.code = code
    this.advice = advice
  }
}
