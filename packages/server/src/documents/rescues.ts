/** Keeps the edits of requests that a purge had not seen, as a device does with its own. */
import { Doc } from '@joinery/core'
import { needsRepair, repair, wholeParts } from '@joinery/core/internal'
import { ServerError } from '../errors.ts'
import type { Outcome } from './outcome.ts'
import { withRepairs } from './repair-entries.ts'
import { applyOwnChange } from './revision.ts'
import { copyActorOf } from './successor.ts'

/** For each document, the copies of earlier versions on which the current request has edited purged values. */
const lateCopies = new WeakMap<Doc, Set<() => readonly Uint8Array[]>>()

/** @param parts returns the copy with the request's changes. */
export function noteLateCopy(doc: Doc, parts: () => readonly Uint8Array[]): void {
  lateCopies.set(doc, (lateCopies.get(doc) ?? new Set()).add(parts))
}

/** Writes purged content again that requests have edited. Throws `CONTENT_PURGED` if it was deleted permanently. */
export function withRescues<A>(outcome: Outcome<A>, nowMs: () => number): Outcome<A> {
  const { doc, entries } = outcome
  if (doc === undefined || entries.length === 0) return outcome
  const copies = lateCopies.get(doc)
  if (copies === undefined && !needsRepair(doc)) return outcome
  lateCopies.delete(doc)
  const fromCopies = [...(copies ?? [])].map((parts) => rescueFrom(parts(), doc))
  const { change } = repair(doc)
  return withRepairs(outcome, change ? [...fromCopies, change] : fromCopies, nowMs())
}

/** Merges the document into the copy, which thereby learns of the purge, and applies the resulting repair. */
function rescueFrom(parts: readonly Uint8Array[], doc: Doc): Uint8Array {
  const { change } = repair(Doc.load([...parts, ...wholeParts(doc)], { actor: copyActorOf(doc.actor, 0) }))
  if (change === undefined) throw new ServerError('CONTENT_PURGED', 'the edited content has been deleted permanently')
  applyOwnChange(doc, change)
  return change
}
