/**
 * A request is authenticated when its headers arrive, and may then wait for its body, the policy or a lock. Meanwhile its
 * key may be revoked, or its person signed out or erased. Whatever has waited calls `requireAdmitted` before it acts.
 */
import { ServerError } from '../errors.ts'
import type { Caller } from '../types.ts'

/** By the identity of the caller, an object that applications see and that therefore has no member for this. */
const reviews = new WeakMap<Caller, () => string | undefined>()

/** @param review returns why the caller is no longer admitted, or undefined while it is. */
export function keepUnderReview(caller: Caller, review: () => string | undefined): void {
  reviews.set(caller, review)
}

/** Throws `UNAUTHENTICATED` if the credential of a request was revoked since it began. Other callers always pass. */
export function requireAdmitted(caller: Caller): void {
  const reason = reviews.get(caller)?.()
  if (reason !== undefined) throw new ServerError('UNAUTHENTICATED', reason)
}

/** Passes on the chunks of a body, and its end, only while the caller is admitted. */
export async function* whileAdmitted(caller: Caller, chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  for await (const chunk of chunks) {
    requireAdmitted(caller)
    yield chunk
  }
  requireAdmitted(caller)
}

/** The same caller for work that must be completed once it has begun, even if it revokes the caller's own credential. */
export function exemptFromReview(caller: Caller): Caller {
  return { ...caller }
}
