/** Decides what a client's copy shows the store to have lost of a document, and who may bring that back. */
import { type ActorId, isReservedActor } from '@joinery/core'
import type { DocumentHead, From, Role } from '@joinery/sync'
import { documentAttributes } from '../documents/attributes.ts'
import { isAhead } from '../documents/catch-up.ts'
import type { Opening } from '../documents/losses.ts'
import { isMigratedAgain } from '../documents/lost-migrations.ts'
import { predecessorsOf } from '../documents/predecessors.ts'
import { roleToRecover } from '../permissions/rights.ts'

/** A client needs `role` to bring back what is lost. Where there is no role, nobody can. */
export type Condition =
  /** The copy shows no loss. It may belong to an incarnation that this store has deleted. */
  | { readonly type: 'intact' }
  /** The store has no such document, either because it was lost or because it is new. */
  | { readonly type: 'missing'; readonly role: Role }
  | { readonly type: 'lost-changes'; readonly role: Role }
  /** The store has lost a migration that the copy has, and has run it again with another result. */
  | { readonly type: 'migrated-again' }
  /** The copy belongs to an incarnation that this store neither has nor has deleted. */
  | { readonly type: 'lost-incarnation' }
  /** The copy belongs to another incarnation, and the store has no record of whether it deleted that one. */
  | { readonly type: 'unknown-incarnation' }

/** Loads the document only if the client has sent a version vector of the stored incarnation. */
export async function conditionOf({ from, found }: Opening, storeId: string): Promise<Condition> {
  if (found === undefined) return { type: 'missing', role: roleToRecover(false) }
  if (from.by === 'nothing') return { type: 'intact' }
  if (from.incarnation !== found.head.incarnation) return ofOtherIncarnation(from, found.head, storeId)
  if (await isMigratedAgain(from, found)) return { type: 'migrated-again' }
  return (await isAhead(from, found)) ? { type: 'lost-changes', role: roleToRecover(true) } : { type: 'intact' }
}

function ofOtherIncarnation(from: Exclude<From, { by: 'nothing' }>, head: DocumentHead, storeId: string): Condition {
  const predecessors = predecessorsOf(head)
  if (predecessors !== undefined)
    return { type: predecessors.includes(from.incarnation) ? 'intact' : 'lost-incarnation' }
  if (from.by !== 'position' || from.storeId !== storeId) return { type: 'unknown-incarnation' }
  // Earlier incarnations end at or before `base`, so a higher version cannot belong to one of them.
  return { type: from.version > documentAttributes(head).base ? 'lost-incarnation' : 'intact' }
}

/** Returns whether the client has any change that a server once stored. */
export function hasReceived(from: From): boolean {
  if (from.by === 'nothing') return false
  // Version 0 does not count: the client subscribed to a missing document and created its incarnation locally.
  if (from.by === 'position' && from.version > 0) return true
  // Ignore the initial content (seed), which every device creates locally.
  return (from.entries ?? []).some(([actor, counter]) => counter > 0 && !isReservedActor(actor as ActorId))
}
