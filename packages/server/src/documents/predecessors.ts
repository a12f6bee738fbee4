/**
 * Which incarnations of a document this store has deleted. After a restore, a client may have one that the store has
 * never seen. Its copy may be the only one, so it must not take the current incarnation for a successor.
 */
import { type ActorId, isReservedActor } from '@joinery/core'
import type { DocumentHead, From } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'

const PREDECESSORS_MAX = 16

/** All earlier incarnations; undefined if they were too many, or an earlier release began the current one. */
function predecessorsOf(head: DocumentHead): readonly string[] | undefined {
  const { base, predecessors } = documentAttributes(head)
  return base === 0 ? [] : predecessors
}

/** The predecessors of the incarnation that follows a deleted one. */
export function predecessorsAfter(deleted: DocumentHead): readonly string[] | undefined {
  const earlier = predecessorsOf(deleted)
  return earlier === undefined || earlier.length >= PREDECESSORS_MAX ? undefined : [...earlier, deleted.incarnation]
}

/** Whether it is certain that this store has deleted an incarnation. */
function wasDeleted(incarnation: string, head: DocumentHead): boolean {
  return incarnation === head.incarnation ? head.deleted : predecessorsOf(head)?.includes(incarnation) === true
}

/** Whether it is certain that a client's incarnation is neither the current one nor was deleted in this store. */
export function isLostIncarnation(from: From, head: DocumentHead, storeId: string): boolean {
  if (from.by === 'nothing' || from.incarnation === head.incarnation) return false
  const predecessors = predecessorsOf(head)
  if (predecessors !== undefined) return !predecessors.includes(from.incarnation)
  // A successor begins after all versions of its predecessors.
  return from.by === 'position' && from.storeId === storeId && from.version > documentAttributes(head).base
}

/** Whether a client has received another incarnation than that of the head, which no deletion here may have ended. */
export function outlivesDeletion(from: From, head: DocumentHead, storeId: string): boolean {
  if (from.by === 'nothing' || from.incarnation === head.incarnation || wasDeleted(from.incarnation, head)) return false
  if (!hasReceived(from)) return false
  return from.by !== 'position' || from.storeId !== storeId || isLostIncarnation(from, head, storeId)
}

/** Whether a server has stored anything that a client has. */
export function hasReceived(from: From): boolean {
  if (from.by === 'nothing') return false
  // A client that follows a missing document is at version 0, with an incarnation of its own.
  if (from.by === 'position' && from.version > 0) return true
  // Seeds are made on each device.
  return (from.entries ?? []).some(([actor, counter]) => counter > 0 && !isReservedActor(actor as ActorId))
}
