/** Limits of the requests with which commands administer a Durable Object, which has 128 MB of memory. */
export const adminLimits = {
  /** The maximum request size. A document is restored in one request, together with its history. */
  requestBytesMax: 33_554_432,
  /** No further call is added to a request or response of this size. */
  batchBytesMax: 4_194_304,
  /** The maximum number of calls in a request. */
  batchCallsMax: 256,
  /** The maximum number of file pieces that one step of a deletion removes. */
  deletedPiecesMax: 1_000,
  /** How long a command waits for a response. */
  responseMsMax: 300_000,
} as const
