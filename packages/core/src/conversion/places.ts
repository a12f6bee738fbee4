/** Finds where the records that the edits have added or moved belong among siblings that others have rearranged. */
import { unmoved } from '../diff/order.ts'
import type { Item } from '../reseed/match.ts'
import type { Counterpart } from './counterparts.ts'

/** The record to follow, or an end. */
export type Place<I> = I | 'first' | 'last'

/**
 * Returns the place of each sibling that the edits have added or moved: behind the nearest one that others have left
 * where it was.
 * @param before the ids of the siblings in the run without the edits.
 * @param stored those in the real document.
 */
export function placesOf<I extends Item>(
  siblings: readonly Counterpart<I>[],
  before: readonly string[],
  stored: readonly string[],
): Map<I, Place<I>> {
  const still = inOrder(
    siblings.map((each) => each.before?.id),
    before,
  )
  const fixed = inOrder(
    siblings.map((each, i) => (still.has(i) ? each.stored?.id : undefined)),
    stored,
  )
  const last = siblings.findLastIndex((_, i) => still.has(i))
  const places = new Map<I, Place<I>>()
  let previous: Place<I> = 'first'
  for (const [i, { after }] of siblings.entries()) {
    if (!still.has(i)) places.set(after, i > last ? 'last' : previous)
    if (!still.has(i) || fixed.has(i)) previous = after
  }
  return places
}

/** Returns the indices of the most ids that occur in the given order. */
function inOrder(ids: readonly (string | undefined)[], order: readonly string[]): Set<number> {
  const indices = new Map<string | undefined, number>(order.map((id, index) => [id, index]))
  return new Set(unmoved(ids.map((id) => indices.get(id)).map((from) => (from === undefined ? undefined : { from }))))
}
