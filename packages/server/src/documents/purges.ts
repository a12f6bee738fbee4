/** Purges old deleted content from documents of format 2, as part of a commit that is made anyway. */
import type { Doc } from '@joinery/core'
import { purgeExpired } from '@joinery/core/format-2'
import { needsRepair, repair } from '@joinery/core/internal'
import type { Outcome } from './outcome.ts'
import { withRepairs } from './repair-entries.ts'

/** The search decodes the whole document, so it runs only every so many versions, and at most hourly. */
const VERSIONS = 100
const INTERVAL_MS = 3_600_000

const searchedAtMs = new WeakMap<Doc, number>()

/** Writes content again that a client has purged while a request edited it. */
export function withRescues<A>(outcome: Outcome<A>, nowMs: () => number): Outcome<A> {
  const { doc, entries } = outcome
  const change = doc !== undefined && entries.length > 0 && needsRepair(doc) && repair(doc).change
  return change ? withRepairs(outcome, [change], nowMs()) : outcome
}

/** @param version the document's version before the outcome. */
export function withPurges<A>(outcome: Outcome<A>, version: number, nowMs: () => number): Outcome<A> {
  const { doc, entries } = outcome
  if (doc === undefined || (version % VERSIONS) + entries.length < VERSIONS) return outcome
  if (nowMs() - (searchedAtMs.get(doc) ?? Number.NEGATIVE_INFINITY) < INTERVAL_MS) return outcome
  searchedAtMs.set(doc, nowMs())
  return withRepairs(outcome, purgeExpired(doc) as Uint8Array[], nowMs())
}
