/** Tells an incarnation that this store has deleted from one that it has lost. */
import { type ActorId, isReservedActor } from '@joinery/core'
import type { DocumentHead, From } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'
import { predecessorsOf } from '../documents/predecessors.ts'

/** Returns whether this store is known to have deleted an incarnation. */
function wasDeleted(incarnation: string, head: DocumentHead): boolean {
  return incarnation === head.incarnation ? head.deleted : predecessorsOf(head)?.includes(incarnation) === true
}

/** Returns whether the client's incarnation is provably lost: it is not current, and this store never deleted it. */
export function isLostIncarnation(from: From, head: DocumentHead, storeId: string): boolean {
  if (from.by === 'nothing' || from.incarnation === head.incarnation) return false
  const predecessors = predecessorsOf(head)
  if (predecessors !== undefined) return !predecessors.includes(from.incarnation)
  // Earlier incarnations end at or before `base`, so a higher version cannot belong to one of them.
  return from.by === 'position' && from.storeId === storeId && from.version > documentAttributes(head).base
}

/** Returns whether a client holds another incarnation that was once stored and is not known to have been deleted. */
export function outlivesDeletion(from: From, head: DocumentHead, storeId: string): boolean {
  if (from.by === 'nothing' || from.incarnation === head.incarnation || wasDeleted(from.incarnation, head)) return false
  if (!hasReceived(from)) return false
  return from.by !== 'position' || from.storeId !== storeId || isLostIncarnation(from, head, storeId)
}

/** Returns whether the client has any change that a server once stored. */
export function hasReceived(from: From): boolean {
  if (from.by === 'nothing') return false
  // Version 0 does not count: the client subscribed to a missing document and created its incarnation locally.
  if (from.by === 'position' && from.version > 0) return true
  // Ignore the initial content (seed), which every device creates locally.
  return (from.entries ?? []).some(([actor, counter]) => counter > 0 && !isReservedActor(actor as ActorId))
}
