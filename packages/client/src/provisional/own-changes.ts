/** Selects the own changes that may leave the device. */
import { type ChangeRecord, type FieldSpecs, readChangeRecord, replicaOf, VersionVector } from '@joinery/core'
import type { LocalChange } from '../local/pending-changes.ts'
import { type Contents, storedVersion } from '../local/replica-state.ts'
import { isOfNode } from '../local/unsent.ts'
import { changesIn, recordOf } from './changes.ts'
import type { Content } from './content.ts'

/** Returns the own changes for the session. Those behind a change that the server may lack appear as unwritten. */
export function forServer(pending: readonly LocalChange[], node: string): LocalChange[] {
  const own: LocalChange[] = []
  let isHeld = false
  for (const change of pending) {
    if (!isOfNode(change.actor, node)) isHeld = true
    else if (!isHeld) own.push(change)
    else {
      // It was sent over an earlier connection.
      if (change.state === 'sent') change.state = 'written'
      own.push({ ...change, state: 'made' })
    }
  }
  return own
}

/** Returns a node's written changes beyond `version`, including stored ones that the server failed to deliver. */
export function forPeer<S extends FieldSpecs>(
  own: Contents<S>,
  node: string,
  version: VersionVector,
  content?: Content<S>,
): ChangeRecord[] {
  const isMissing = (actor: LocalChange['actor'], last: number): boolean =>
    last > version.get(actor) && replicaOf(actor) === node
  const unstored = own.pending
    .filter(({ actor, last, state }) => state !== 'made' && isMissing(actor, last))
    .map(recordOf)
  const withheld = unstored.findIndex((change) => content?.withholds(change))
  if (withheld >= 0) unstored.length = withheld
  const stored = storedVersion(own)
  const behind = [...stored.entries()].filter(([actor, last]) => isMissing(actor, last))
  if (behind.length === 0) return unstored
  const from = new Map(own.doc.version().entries())
  for (const [actor] of behind) from.set(actor, version.get(actor))
  const bundle = own.doc.changesSince(new VersionVector(from))
  const earlier = (bundle ? changesIn(bundle) : []).map((bytes) => readChangeRecord(bytes))
  return [...earlier.filter(({ header }) => header.first <= stored.get(header.actor)), ...unstored]
}
