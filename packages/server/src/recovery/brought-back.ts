/** Restores the lost parts of a damaged document from a device's copy. */
import { CoreError, openChange } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'
import type { Arrived } from '../documents/attributes.ts'
import { subjectOf } from '../documents/attributes.ts'
import { type RecoveryRules, recover } from '../documents/recovery.ts'
import { applyReady, type Salvage } from './salvage.ts'

/**
 * Merges a device's snapshot and the blocked changes into the document, and returns the new dots. Returns undefined if
 * neither this snapshot nor an earlier recovery adds lost data, or if an intact change is still blocked: a repair would
 * then discard changes that another device could still unblock. Throws `SessionRefusal`.
 */
export function bringBack(
  { doc, arrivals, blocked, isRefilled }: Salvage,
  snapshot: Uint8Array,
  { version, ...rules }: RecoveryRules & { readonly version: number },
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
  const arrived: Arrived[] = []
  for (const [actor, last] of doc.version().entries()) {
    const first = (known.get(actor) ?? 0) + 1
    if (first > last) continue
    arrived.push([actor, first, last])
    arrivals.add(actor, { first, last, version })
  }
  return arrived
}
