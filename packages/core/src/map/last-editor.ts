/** Finds who last edited a map value or tree node. Each edit replaces the write that marks the value as present. */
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

/** If another user made the last edit, records that fact for undo. */
export function noteLastEditor(slot: Slot | undefined): void {
  if (!slot?.child || slot.state.dot === 0) return
  const { selves } = slot.child[$.place].site
  if (isSelfIn(slot.child, dotActor(slot.state.dot))) return
  // If the local user also has a live write, other users have not edited the value. They have only created it
  // concurrently or pinned it in a graph.
  if (!slot.state.rest?.some(({ dot }) => selves.has(dotActor(dot)))) noteOthersEdit(slot.child)
}

/**
 * Whether undo must keep a key's value because others have edited it. Redo ignores edits by migrations, but only if the
 * local user edited the value last. Otherwise a migration may have converted another user's edit.
 */
export function isEditedByOthers(value: Container, slot: Slot | undefined): boolean {
  const { actors, joint, selves } = value[$.place].site
  const isOwnRedo = joint?.isRedoing && slot?.state.live().every(({ dot }) => selves.has(dotActor(dot)))
  return isShared(value, (actor) => isOwnRedo && isMigrationActor(actors.id(actor))) || isKeptByUndo(value)
}

/** Records the previous editor. Must be called before a local edit overwrites that information. */
export function beforeOwnEdit(slot: Slot): void {
  const isCounted = slot.child !== undefined && settleOthersEdit(slot.child)
  if (!isCounted) noteLastEditor(slot)
}

/** Records for undo that another user is editing a value last edited locally. Call before applying their change. */
export function beforeArrival({ child, state }: Slot, author: number | undefined): void {
  if (!child || author === undefined || state.dot === 0) return
  const { joint, selves } = child[$.place].site
  if (!joint || selves.has(author)) return
  const editor = dotActor(state.dot)
  if (selves.has(editor) && adoptMigration(child, author)) return
  if (editor === SELF) noteOthersEdit(child, true)
}
