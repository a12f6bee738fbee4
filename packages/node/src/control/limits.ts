/** Limits of the control socket. Its clients are fully trusted, so these only guard against mistakes. */
export const controlLimits = {
  /** Maximum size of a request body, which holds the operations of one change. */
  bodyBytesMax: 16_777_216,
  /** Maximum size of a response: a document value, a document list or a status. */
  answerBytesMax: 268_435_456,
  /** How long a connection may stay open without sending a request. */
  requestMsMax: 5_000,
  /** Response timeout. For a replicated write, this includes waiting for other nodes. */
  answerMsMax: 60_000,
  /** Maximum number of concurrent connections. Each CLI command opens one. */
  connectionsMax: 64,
} as const
