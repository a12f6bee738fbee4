/** Classifies errors from the NATS client. */
import { JetStreamApiCodes, JetStreamApiError } from '@nats-io/jetstream'
import {
  ClosedConnectionError,
  NoRespondersError,
  PermissionViolationError,
  TimeoutError,
} from '@nats-io/transport-node'
import { NatsKvError } from '../errors.ts'

/** Whether the server rejected something because the user has no permission for it. */
export function isForbidden(error: unknown): error is Error {
  return error instanceof Error && [error, error.cause].some((each) => each instanceof PermissionViolationError)
}

/** Returns whether a request timed out or had no responders. */
export function isUnanswered(error: unknown): boolean {
  return error instanceof TimeoutError || (error instanceof Error && error.cause instanceof NoRespondersError)
}

/** Returns whether an error is permanent. All others, such as those during a server restart, are retryable. */
export function isFinal(error: unknown): boolean {
  if (error instanceof JetStreamApiError) return error.status < 500 && error.code !== JetStreamApiCodes.ConsumerNotFound
  return error instanceof NatsKvError || error instanceof ClosedConnectionError || isForbidden(error)
}

const missing: readonly number[] = [JetStreamApiCodes.StreamNotFound, JetStreamApiCodes.ConsumerNotFound]

/** Resolves with undefined if the stream or consumer does not exist. */
export async function orMissing<Found>(found: Promise<Found>): Promise<Found | undefined> {
  try {
    return await found
  } catch (error) {
    if (error instanceof JetStreamApiError && missing.includes(error.code)) return undefined
    throw error
  }
}
