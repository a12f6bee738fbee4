/** Sends requests and classifies each failure as retryable or permanent. Retrying is up to the caller. */
import { parseRetryAfter } from '@joinery/sync/internal/retry-after'
import { ClientError } from '../errors.ts'
import type { FetchAnswer } from '../host.ts'
import {
  accept,
  exchange,
  type JsonObject,
  optionHeaders,
  type TransportOptions,
  unreachable,
  type WireRequest,
} from './exchange.ts'
import { Refusal, Unavailable } from './failure.ts'

export type { JsonObject, WireRequest }

export interface Transport {
  /** Sends one request. Throws only `Unavailable` or `Refusal`. */
  send(request: WireRequest): Promise<JsonObject>
  /** Aborts in-flight requests and rejects later ones with `CLIENT_CLOSED`. */
  close(): void
}

export function createTransport(options: TransportOptions): Transport {
  const running = new Set<AbortController>()
  let closed = false
  return {
    async send(request) {
      if (closed) throw closedFailure()
      const abort = new AbortController()
      running.add(abort)
      const cancel = options.host.setTimer(options.limits.requestTimeoutMs, () => abort.abort())
      try {
        const { answer, text } = await exchange(options, request, abort.signal, optionHeaders(request, options.host))
        return acceptOrClassify(options, answer, text)
      } catch (error) {
        if (error instanceof Unavailable || error instanceof Refusal) throw error
        if (closed) throw closedFailure()
        throw new Unavailable(unreachable(error, abort.signal.aborted), { answered: false })
      } finally {
        cancel()
        running.delete(abort)
      }
    },
    close() {
      closed = true
      for (const abort of running) abort.abort()
    },
  }
}

/** Parses a response. Throws `Unavailable` for a retryable failure and `Refusal` for a permanent one. */
function acceptOrClassify({ host, limits }: TransportOptions, answer: FetchAnswer, text: string): JsonObject {
  try {
    return accept(answer, text, limits.answerBytesMax)
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    const { code, problem } = error
    if (code === 'CLIENT_REFUSED' && problem !== undefined) throw new Refusal(problem)
    const retryAfterMs = parseRetryAfter(answer.headers.get('Retry-After'), host.nowMs())
    throw new Unavailable(error, { retryAfterMs, answered: problem !== undefined })
  }
}

function closedFailure(): Unavailable {
  return new Unavailable(new ClientError('CLIENT_CLOSED', 'the client was closed'), { answered: false })
}
