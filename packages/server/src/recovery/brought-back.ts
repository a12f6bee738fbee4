/** Restores the lost parts of a damaged document from a device's copy. */
import { type ActorId, CoreError, openChange } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { SessionRefusal } from '@joinery/sync'
import type { Arrived } from '../documents/attributes.ts'
import { subjectOf } from '../documents/attributes.ts'
import { type RecoveryRules, recover } from '../documents/recovery.ts'
import type { Remains } from './remains.ts'
import { applyReady, type Salvage } from './salvage.ts'

/**
 * Merges a device's snapshot and the blocked changes into the document, and returns the new dots. Returns undefined if
 * neither this snapshot nor an earlier recovery adds lost data, or if an intact change is still blocked: a repair would
 * then discard changes that another device could still unblock. Throws `SessionRefusal`.
 */
export function bringBack(
  { doc, arrivals, blocked, isRefilled }: Salvage,
  snapshot: Uint8Array,
  rules: RecoveryRules,
): readonly Arrived[] | undefined {
  const known = new Map(doc.version().entries())
  try {
    if (recover(doc, snapshot, rules).length === 0 && !isRefilled) return undefined
  } catch (error) {
    throw error instanceof CoreError ? new SessionRefusal('malformed', error.message, { cause: error }) : error
  }
  const left = applyReady(doc, blocked, (entry) => {
    const subject = subjectOf(entry)
    if (subject !== undefined) arrivals.bind(openChange(entry.change).header.actor, subject)
  })
  if (left.length > 0) return undefined
  return [...doc.version().entries()].flatMap(([actor, last]): Arrived[] => {
    const first = (known.get(actor) ?? 0) + 1
    return first > last ? [] : [[actor, first, last]]
  })
}

/** Returns a version by which the store had everything that is damaged, or else the version of the repair. */
export function lostBy({ head, isSnapshotLost, lastLost, version }: Remains): number {
  return (head && Math.max(lastLost, isSnapshotLost ? head.snapshotVersion : 0)) || version + 1
}

/**
 * Gives recovered dots the versions at which they were first stored, so that a request with `since` can remove them.
 * @param version stands in for the versions of damaged records.
 */
export function noteArrivals({ arrivals, blocked }: Salvage, arrived: readonly Arrived[], version: number): void {
  const ends = new Map<ActorId, [counter: number, version: number][]>()
  for (const entry of blocked) {
    const { actor, first, length } = openChange(entry.change).header
    pushTo(ends, actor, [first - 1, Math.min(version, entry.version)])
    pushTo(ends, actor, [first + length - 1, entry.version])
  }
  for (const [actor, start, end] of arrived) {
    let first = start
    for (const [last, storedAt] of [...(ends.get(actor) ?? []), [end, version] as const]) {
      if (last < first) continue
      const earliest = arrivals.versionOf({ actor, counter: first - 1 })
      arrivals.add(actor, { first, last, version: Math.max(earliest, storedAt) })
      first = last + 1
    }
  }
}
