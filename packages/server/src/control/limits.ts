/** Limits of the control socket. Its clients own the store, so these only guard against mistakes. */
export const controlLimits = {
  /** The maximum request size. A request contains only a few names. */
  requestBytesMax: 32_768,
  /** The maximum size of a response line; large enough to list all keys of a store. */
  answerBytesMax: 16_777_216,
  /** How long a connection may stay open without sending a request. */
  requestMsMax: 5_000,
  /** The idle timeout of a response stream, on both ends. Longer than the slowest disk flush. */
  streamMsMax: 60_000,
  /** The maximum number of concurrent commands. */
  connectionsMax: 4,
  /** How long an online backup reads before it yields to the event loop. */
  readTurnMsMax: 5,
  /** How many documents an online backup reads ahead. Kept low so that requests are not delayed. */
  readAheadDocumentsMax: 4,
  /** How many bytes an online backup reads ahead. */
  readAheadBytesMax: 1_048_576,
} as const

/** The control socket's limits. `controlLimits` describes them and has the defaults. */
export type ControlLimits = { readonly [Name in keyof typeof controlLimits]: number }
