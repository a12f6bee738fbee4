/** Converts store failures and invalid actor ids into session refusals. */

import { type ActorId, parseActorId } from '@joinery/core'
import { SessionRefusal, StoreError } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import { isUnloadable } from './load-guard.ts'

/** Converts a store or audit log failure into a retryable refusal. Returns other errors unchanged. */
export function asSessionRefusal(error: unknown, { retryAfterMs }: { readonly retryAfterMs: number }): unknown {
  if (error instanceof ServerError && error.code === 'STORE_UNAVAILABLE') {
    return new SessionRefusal('unavailable', error.message, { retryAfterMs, cause: error })
  }
  // In reply to a subscription, `payload_too_large` would make the client open another connection.
  if (isUnloadable(error)) return new SessionRefusal('malformed', error.message, { cause: error })
  if (!(error instanceof StoreError)) return error
  return new SessionRefusal('unavailable', `the store is unavailable: ${error.code}`, { retryAfterMs, cause: error })
}

/** Parses an actor id sent by a client. Throws `SessionRefusal` if it is malformed. */
export function actorOf(text: string): ActorId {
  try {
    return parseActorId(text)
  } catch (cause) {
    throw new SessionRefusal('malformed', 'the actor id is malformed', { cause })
  }
}
