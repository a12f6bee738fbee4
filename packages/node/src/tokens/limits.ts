/** Limits of consistency tokens. */
export const tokenLimits = {
  /** Maximum length of a token, or of several joined by commas. Common proxies accept request headers of 8 KiB. */
  tokenBytesMax: 8_000,
  /** How long an operation waits for the writes of a token, unless the caller sets a timeout. */
  tokenWaitMs: 5_000,
  /** The longest timeout that a caller can set. */
  tokenWaitMsMax: 30_000,
  /** Maximum number of operations that wait for tokens on one node. Further ones are refused if they must wait. */
  tokenWaitersMax: 1_000,
} as const
