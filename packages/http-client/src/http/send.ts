/** Sends one request, without a queue. */
import { ClientError } from '../errors.ts'
import { accept, exchange, type JsonObject, type TransportOptions, type WireRequest, withDeadline } from './exchange.ts'
import { refusedError } from './failure.ts'

/** A page of history may have what one change added, which is as much as a change can be. */
const answerBytesMax = 33_554_432

export interface DocumentRequestOptions extends Omit<TransportOptions, 'limits'> {
  readonly requestTimeoutMs: number
}

/** Throws `CLIENT_OFFLINE`, `CLIENT_BAD_ANSWER`, `CLIENT_REFUSED`. */
export async function send(request: WireRequest, options: DocumentRequestOptions): Promise<JsonObject> {
  try {
    const { answer, text } = await withDeadline(options, (signal) => exchange(options, request, signal))
    return accept(answer, text, answerBytesMax)
  } catch (error) {
    // A queue waits for other credentials, but nothing repeats a single request.
    const problem = error instanceof ClientError ? error.problem : undefined
    throw problem?.code === 'FORBIDDEN' ? refusedError(problem) : error
  }
}
