/** Startup errors, meant for the operator. They are never sent over HTTP. */
export type StartErrorCode =
  /** The address is not `HOST:PORT` or `:PORT`. */
  | 'START_ADDRESS_INVALID'
  /** The address is not loopback and no API keys exist. Create a key, listen on loopback, or use `--insecure`. */
  | 'START_ADDRESS_EXPOSED'
  /** The port is in use, or the address does not belong to this machine. */
  | 'START_ADDRESS_UNAVAILABLE'
  /** An origin must be written as browsers send it: scheme, host and any non-default port, with no path. */
  | 'START_ORIGIN_INVALID'
  /** The TLS certificate or key is unusable. Provide a PEM certificate chain and its unencrypted PEM key. */
  | 'START_TLS_INVALID'
  /** The application's static files are missing or too large. Build them first. */
  | 'START_SITE_INVALID'

export class StartError extends Error {
  override readonly name = 'StartError'
  readonly code: StartErrorCode
  readonly advice: string

  constructor(code: StartErrorCode, message: string, advice: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.advice = advice
  }
}
