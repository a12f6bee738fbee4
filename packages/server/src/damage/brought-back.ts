/** Completes what is left of a damaged document with the copy of a device. */
import { CoreError, openChange } from '@joinery/core'
import { SessionRefusal } from '@joinery/sync'
import type { Arrived } from '../documents/attributes.ts'
import { subjectOf } from '../documents/attributes.ts'
import { type RecoveryRules, recover } from '../documents/recovery.ts'
import { applyReady, type Salvage } from './salvage.ts'

/**
 * Merges a snapshot and the changes that were blocked, in place, and returns the dots that have arrived. Returns
 * undefined unless it or an earlier recovery has something of what is lost, and every intact change can be applied
 * after it: otherwise a repair would destroy what another device can still complete. Throws `SessionRefusal`.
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
