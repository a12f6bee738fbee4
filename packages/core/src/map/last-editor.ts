/** Every edit in the value of a key, or in a node, replaces the writes that make it present, so those tell its author. */
import { dotActor } from '../causality/dot.ts'
import * as $ from '../kernel/members.ts'
import { noteOthersEdit, settleOthersEdit } from '../kernel/shared-edit-marks.ts'
import { SELF } from '../kernel/site.ts'
import type { Slot } from '../types/slots.ts'

/** Tells undo if another user has made the last edit. */
export function noteLastEditor(slot: Slot | undefined): void {
  if (slot?.child === undefined || slot.state.dot === 0) return
  const { selves } = slot.child[$.place].site
  if (selves.has(dotActor(slot.state.dot))) return
  // A write of this user beside those of others is from a concurrent creation, or from before a graph's pin.
  if (!slot.state.rest?.some(({ dot }) => selves.has(dotActor(dot)))) noteOthersEdit(slot.child)
}

/** To be called before a local edit hides who made the last one. */
export function beforeOwnEdit(slot: Slot): void {
  const isCounted = slot.child !== undefined && settleOthersEdit(slot.child)
  if (!isCounted) noteLastEditor(slot)
}

/** To be called before a change is applied to a value that this actor may have edited last. */
export function beforeArrival({ child, state }: Slot, author: number | undefined): void {
  if (child === undefined || author === undefined || state.dot === 0 || dotActor(state.dot) !== SELF) return
  const { joint, selves } = child[$.place].site
  if (joint !== undefined && !selves.has(author)) noteOthersEdit(child, true)
}
