/** Sends one request, without a queue. */
import { ClientError } from '../errors.ts'
import {
  accept,
  exchange,
  type JsonObject,
  type PlainRequest,
  type TransportOptions,
  withDeadline,
} from './exchange.ts'
import { refusedError } from './failure.ts'

/** A history page can contain the full content of a change, so allow for the maximum change size. */
const answerBytesMax = 33_554_432

export interface DocumentRequestOptions extends Omit<TransportOptions, 'limits'> {
  readonly requestTimeoutMs: number
}

/** Sends a request once. Throws `CLIENT_OFFLINE`, `CLIENT_BAD_ANSWER` or `CLIENT_REFUSED`. */
export async function send(request: PlainRequest, options: DocumentRequestOptions): Promise<JsonObject> {
  try {
    const { answer, text } = await withDeadline(options, (signal) => exchange(options, request, signal))
    return accept(answer, text, answerBytesMax)
  } catch (error) {
    // A queued request can wait for new credentials, but a one-off request is never retried, so a 403 is final.
    const problem = error instanceof ClientError ? error.problem : undefined
    throw problem?.code === 'FORBIDDEN' ? refusedError(problem) : error
  }
}
