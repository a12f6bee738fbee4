import { setTimeout as delay } from 'node:timers/promises'
import { backoffMs } from '@joinery/sync/backoff'
import { JetStreamApiError } from '@nats-io/jetstream'
import type { Logger } from 'pino'
import type { Health } from './health.ts'

const BACKOFF = { minMs: 50, maxMs: 2_000 }

/**
 * Retries an idempotent request until it succeeds, to ride out restarts, link failures and leader elections. JetStream
 * errors are retried too unless `isFinal` returns true: pending data must survive until an operator raises a limit.
 */
export type Retry = <Response>(
  name: string,
  request: () => Promise<Response>,
  isFinal?: (error: JetStreamApiError) => boolean,
) => Promise<Response>

/** @param closing stops all retries when aborted. Their promises then never settle. */
export function retryUntilClosed(logger: Logger, closing: AbortSignal, health: Health): Retry {
  return async (name, request, isFinal = () => false) => {
    for (let failures = 0; ; failures += 1) {
      if (closing.aborted) return await new Promise<never>(() => {})
      try {
        const response = await request()
        if (failures > 0) health.succeeded(request)
        return response
      } catch (error) {
        if (error instanceof JetStreamApiError && isFinal(error)) {
          health.succeeded(request)
          throw error
        }
        health.failed(request, error)
        if (failures > 0 && !closing.aborted) logger.warn({ err: error, request: name }, 'a request failed: retrying')
        await delay(backoffMs(failures, BACKOFF), undefined, { ref: false })
      }
    }
  }
}
