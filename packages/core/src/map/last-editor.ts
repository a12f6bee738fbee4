/** Every edit in the value of a key, or in a node, replaces the writes that make it present, so those tell its author. */
import { dotActor } from '../causality/dot.ts'
import { isMigrationActor } from '../causality/reserved-actors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import {
  adoptMigration,
  isKeptByUndo,
  isSelfIn,
  isShared,
  noteOthersEdit,
  settleOthersEdit,
} from '../kernel/shared-edit-marks.ts'
import { SELF } from '../kernel/site.ts'
import type { Slot } from '../types/slots.ts'

/** Tells undo if another user has made the last edit. */
export function noteLastEditor(slot: Slot | undefined): void {
  if (slot?.child === undefined || slot.state.dot === 0) return
  const { selves } = slot.child[$.place].site
  if (isSelfIn(slot.child, dotActor(slot.state.dot))) return
  // A write of this user beside those of others is from a concurrent creation, or from before a graph's pin.
  if (!slot.state.rest?.some(({ dot }) => selves.has(dotActor(dot)))) noteOthersEdit(slot.child)
}

/**
 * Whether undo must keep the value of a key because others have edited it. Redo does not count a migration among them,
 * unless another user has edited the value last: the migration may have converted that edit.
 */
export function isEditedByOthers(value: Container, slot: Slot | undefined): boolean {
  const { actors, joint, selves } = value[$.place].site
  const isOwnRedo = joint?.isRedoing && slot?.state.live().every(({ dot }) => selves.has(dotActor(dot)))
  return isShared(value, (actor) => isOwnRedo && isMigrationActor(actors.id(actor))) || isKeptByUndo(value)
}

/** To be called before a local edit hides who made the last one. */
export function beforeOwnEdit(slot: Slot): void {
  const isCounted = slot.child !== undefined && settleOthersEdit(slot.child)
  if (!isCounted) noteLastEditor(slot)
}

/** To be called before a change is applied to a value that this actor may have edited last. */
export function beforeArrival({ child, state }: Slot, author: number | undefined): void {
  if (child === undefined || author === undefined || state.dot === 0) return
  const { joint, selves } = child[$.place].site
  if (joint === undefined || selves.has(author)) return
  const editor = dotActor(state.dot)
  if (selves.has(editor) && adoptMigration(child, author)) return
  if (editor === SELF) noteOthersEdit(child, true)
}
