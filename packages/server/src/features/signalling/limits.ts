/** Limits of signalling between pages. */
export const signallingLimits = {
  /** Maximum listed pages per document and server. Each is told of all others. Further pages use only the server. */
  pagesMax: 64,
  /** Maximum size of a signalling request. A session description for one data channel has about 1 kB. */
  requestBytesMax: 16_384,
  /** Sustained rate of signals per connection. */
  signalsPerSecondMax: 50,
  /** Maximum burst of signals per connection. Fits the candidates of 8 connections that begin together. */
  signalsBurstMax: 400,
  /** How long a TURN password is valid. Pages get a new one after half of this time. */
  turnPasswordMs: 3_600_000,
  /** Timeout for a call of `issueIceServers`, for which a joining page waits. */
  issueMsMax: 5_000,
  /** Delay before a failed call of `issueIceServers` is repeated. */
  issueRetryMs: 60_000,
} as const
