/** Rewrites pending changes that no other device has seen, for example to move them to another incarnation. */
import { type ActorId, restampChanges } from '@joinery/core'
import { type LocalChange, localChange } from './pending-changes.ts'

/** @param after the predecessor of the first change, if that predecessor was already rewritten. */
export function forIncarnation(
  changes: readonly LocalChange[],
  incarnation: string,
  after?: Uint8Array,
): LocalChange[] {
  return restamped(changes, (each) => restampChanges(each, { incarnation, ...(after && { after }) }))
}

/** Rewrites changes actor by actor. Keeps the list order, since changes from different tabs depend on each other. */
export function restamped(
  changes: readonly LocalChange[],
  write: (changes: readonly Uint8Array[]) => readonly Uint8Array[],
): LocalChange[] {
  const written = new Map<LocalChange, Uint8Array>()
  for (const actor of new Set<ActorId>(changes.map((change) => change.actor))) {
    const own = changes.filter((change) => change.actor === actor)
    for (const [i, bytes] of write(own.map(({ bytes }) => bytes)).entries()) written.set(own[i] as LocalChange, bytes)
  }
  return changes.map((change) => localChange(written.get(change) as Uint8Array, change.order, 'made'))
}
