/** Compares the server's history of this device's actor with the local one, on every new connection. */
import { type ActorId, openChange, readBundle, VersionVector } from '@joinery/core'
import type { Known } from '../wire/frames.ts'
import type { LocalDocument } from './remote-types.ts'
import type { PendingChange } from './send-window.ts'

/**
 * Returns the changes to resend because the server has lost them, for example in a restore from backup. Returns
 * `copied` if the server has different changes under the same dots, written by a copy of this device's storage.
 */
export function compareHistory(
  doc: LocalDocument,
  actor: ActorId,
  pending: readonly PendingChange[],
  { known, knownCheck }: Known,
): readonly PendingChange[] | 'copied' {
  const here = doc.known(actor)
  if (here <= known) return here === known && doc.checkOf(actor) === knownCheck ? [] : 'copied'
  const unsent = pending.find((change) => change.actor === actor && change.last > known)
  const next = unsent && openChange(unsent.bytes).header
  const missing = next !== undefined && next.first <= known + 1 ? [] : changesAfter(doc, actor, known, 'written')
  const behind = missing[0] === undefined ? next : openChange(missing[0].bytes).header
  // If there is a gap before the first available change, the histories cannot be compared, so assume that they match.
  const follows =
    behind === undefined || behind.first > known + 1 || (behind.first === known + 1 && behind.previous === knownCheck)
  if (!follows) return 'copied'
  return missing.filter(({ last }) => next === undefined || last < next.first)
}

/** Returns an actor's changes after counter `known`, or an empty array if they were compacted. */
export function changesAfter(
  doc: LocalDocument,
  actor: ActorId,
  known: number,
  state: PendingChange['state'],
): PendingChange[] {
  const version = [...doc.version().entries()].map(([each, counter]): [ActorId, number] => [
    each,
    each === actor ? known : counter,
  ])
  const bundle = doc.changesSince(new VersionVector(version))
  if (bundle === undefined) return []
  return readBundle(bundle).map((bytes) => {
    const { first, length } = openChange(bytes).header
    return { bytes: bytes.slice(), actor, last: first + length - 1, state }
  })
}
