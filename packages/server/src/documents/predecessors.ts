/**
 * Tracks which incarnations of a document this store has deleted. After a restore, a client may hold the only copy of
 * an incarnation unknown to the store, and must not conclude that the store's current incarnation replaced it.
 */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'

const PREDECESSORS_MAX = 16

/** Returns all earlier incarnations, or undefined if there were too many or an older release did not record them. */
export function predecessorsOf(head: DocumentHead): readonly string[] | undefined {
  const { base, predecessors } = documentAttributes(head)
  return base === 0 ? [] : predecessors
}

/** Returns the predecessor list for a document recreated after `deleted`, or undefined if unknown or too long. */
export function predecessorsAfter(deleted: DocumentHead): readonly string[] | undefined {
  const earlier = predecessorsOf(deleted)
  return earlier === undefined || earlier.length >= PREDECESSORS_MAX ? undefined : [...earlier, deleted.incarnation]
}
