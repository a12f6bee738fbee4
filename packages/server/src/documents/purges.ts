/** Purges expired content as part of a commit, and notes in the document's attributes when more will expire. */
import type { Doc } from '@joinery/core'
import { expire, nextExpiryMs, purgeLimits } from '@joinery/core/internal'
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import type { LoadedDocument } from './loaded-document.ts'
import type { Outcome } from './outcome.ts'
import { withRepairs } from './repair-entries.ts'

export const HOUR_MS = 3_600_000
export const DAY_MS: number = 24 * HOUR_MS
/** How long deleted content and log entries are kept. */
export const KEPT_MS: number = purgeLimits.ageMsMax

/** Rounds up to a full hour, so that the attributes seldom change, and many documents have the same. */
export const expiryAfter = (ms: number): number => (Math.floor(ms / HOUR_MS) + 1) * HOUR_MS

/** A document of which nothing is known is due. */
export function isExpiryDue(head: DocumentHead, nowMs: number): boolean {
  const { expiresAtMs = 0 } = documentAttributes(head)
  return expiresAtMs !== null && expiresAtMs <= nowMs
}

/** Adds the purges of expired content, and tells when the next content expires. O(document). */
export function withPurges<A>(outcome: Outcome<A>, doc: Doc, nowMs: number): Outcome<A> & { readonly dueMs: number } {
  return { ...withRepairs(outcome, [...expire(doc)], nowMs), dueMs: nextExpiryMs(doc) }
}

/** Purges a document that is due. Otherwise makes sure that it will be due when this write has become old. */
export function withExpiry<A>(outcome: Outcome<A>, loaded: LoadedDocument | undefined, nowMs: number): Outcome<A> {
  const { doc, entries } = outcome
  if (doc === undefined || entries.length === 0 || outcome.expiresAtMs !== undefined) return outcome
  if (loaded?.doc === undefined) return { ...outcome, expiresAtMs: expiryAfter(nowMs + KEPT_MS) }
  // Only a large document can have so much deleted content that some of it expires early.
  const latestMs = nowMs + (loaded.weight > purgeLimits.bytesMax ? HOUR_MS : KEPT_MS)
  const { expiresAtMs } = documentAttributes(loaded.head)
  if (!isExpiryDue(loaded.head, nowMs)) {
    const isSoonEnough = (expiresAtMs ?? Number.POSITIVE_INFINITY) <= expiryAfter(latestMs)
    return isSoonEnough ? outcome : { ...outcome, expiresAtMs: expiryAfter(latestMs) }
  }
  const purged = withPurges(outcome, doc, nowMs)
  // Only the sweep shortens the log, so the document must soon be due again.
  const logDueMs = nowMs + (expiresAtMs === undefined ? KEPT_MS : DAY_MS)
  return { ...purged, expiresAtMs: expiryAfter(Math.min(purged.dueMs, logDueMs, latestMs)) }
}
