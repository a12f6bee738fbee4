/**
 * A request is authenticated when its headers arrive, and may then wait for its body, the policy or a lock. Meanwhile
 * its key may be revoked, or its user signed out or erased. So call `requireAdmitted` after each wait.
 */
import { ServerError } from '../errors.ts'
import type { Caller } from '../types.ts'

/** The revocation check of each caller. Not a property of `Caller`, because applications see that object. */
const reviews = new WeakMap<Caller, () => string | undefined>()

/** Registers a check that returns the reason why the caller's credential was revoked, or undefined. */
export function keepUnderReview(caller: Caller, review: () => string | undefined): void {
  reviews.set(caller, review)
}

/** Throws `UNAUTHENTICATED` if the caller has a registered check and it reports a revoked credential. */
export function requireAdmitted(caller: Caller): void {
  const reason = reviews.get(caller)?.()
  if (reason !== undefined) throw new ServerError('UNAUTHENTICATED', reason)
}

/** Yields the chunks of a request body, checking for revocation before each chunk and at the end. */
export async function* whileAdmitted(caller: Caller, chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  for await (const chunk of chunks) {
    requireAdmitted(caller)
    yield chunk
  }
  requireAdmitted(caller)
}

/** Copies a caller without its revocation check, for work that must finish even if it revokes the caller's access. */
export function exemptFromReview(caller: Caller): Caller {
  return { ...caller }
}
