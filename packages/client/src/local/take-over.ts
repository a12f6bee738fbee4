/** Merges this tab's copy of a document with the stored one after the leader tab has closed. */
import { encodeBundle, type FieldSpecs, readBundle, type VersionVector } from '@joinery/core'
import { wholeParts } from '@joinery/core/internal'
import { type LocalChange, localChange, nameOf } from './pending-changes.ts'
import type { ReplicaState } from './replica-state.ts'

/**
 * Returns server updates that the previous leader shared with this tab but did not store before it closed. Without
 * them, the stored log would have a gap.
 * @param known the stored version.
 */
export function unstoredUpdates<S extends FieldSpecs>(
  { doc, pending }: ReplicaState<S>,
  known: VersionVector,
): readonly Uint8Array[] {
  const own = new Set(pending.map(nameOf))
  const bundle = doc.changesSince(known)
  if (bundle === undefined) return wholeParts(doc)
  const lacking = readBundle(bundle).filter((bytes) => !own.has(nameOf(localChange(bytes, 0, 'written'))))
  return lacking.length === 0 ? [] : [encodeBundle(lacking)]
}

/**
 * Returns the merged pending changes: the stored ones, oldest first, then those that only this tab has.
 * @param stored the pending changes of all tabs, as read from the storage.
 */
export function joinPending<S extends FieldSpecs>(
  { actor, pending }: ReplicaState<S>,
  stored: readonly Uint8Array[],
): LocalChange[] {
  const mine = new Map(pending.map((change) => [nameOf(change), change]))
  let order = 0
  const known = stored.flatMap((bytes): LocalChange[] => {
    const found = localChange(bytes, order, 'written')
    const own = mine.get(nameOf(found))
    mine.delete(nameOf(found))
    // Skip a change that this tab knows the server has stored, even though the record still lists it as pending.
    if (own === undefined && found.actor === actor.id) return []
    order = own?.order ?? order
    return [own === undefined ? found : Object.assign(own, { state: 'written' } as const)]
  })
  return [...known, ...mine.values()]
}
