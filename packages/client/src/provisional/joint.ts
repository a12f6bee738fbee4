/**
 * Plans a repetition of several devices' edits. Each device repeats all of them, in the same order and under the same
 * actors, and so gets the same bytes. The edits can then still refer to each other.
 */
import { type ActorId, actorId, compareActorIds, type Dot, encodeUtf8, replicaOf } from '@joinery/core'
import { checksum32 } from '@joinery/core/internal'
import type { LocalChange } from '../local/pending-changes.ts'
import { beginningsOf, recordOf } from './changes.ts'

export interface JointPlan {
  /** All removed changes, in an order that does not depend on their arrival. */
  readonly ordered: readonly LocalChange[]
  /** Those to repeat. */
  readonly edits: readonly LocalChange[]
  /** The new actor of each of their nodes. */
  readonly actors: ReadonlyMap<string, ActorId>
}

const byTime = (a: LocalChange, b: LocalChange): number =>
  a.timeMicros - b.timeMicros || compareActorIds(a.actor, b.actor) || a.first - b.first

/** Returns undefined unless one node's changes are lost, and at least two others have edited after them. */
export function planJointly(lost: readonly LocalChange[], removed: readonly LocalChange[]): JointPlan | undefined {
  const [origin] = lost
  const isLost = ({ actor }: LocalChange): boolean => replicaOf(actor) === (origin && replicaOf(origin.actor))
  if (origin === undefined || !lost.every(isLost)) return undefined
  const ordered = removed.toSorted(byTime)
  const edits = ordered.filter((change) => !isLost(change))
  const firsts = new Map(edits.toReversed().map((edit) => [replicaOf(edit.actor), edit]))
  if (firsts.size < 2 || !isCausal(ordered, beginningsOf(removed))) return undefined
  return { ordered, edits, actors: new Map([...firsts].map(([node, edit]) => [node, successorOf(edit, origin)])) }
}

/** Timestamps follow causality, unless a clock was corrected or an edit has been repeated before. */
function isCausal(ordered: readonly LocalChange[], beginnings: readonly Dot[]): boolean {
  const next = new Map(beginnings.map(({ actor, counter }) => [actor, counter]))
  const isAhead = ({ actor, counter }: Dot): boolean => counter >= (next.get(actor) ?? Infinity)
  for (const change of ordered) {
    if (change.first !== next.get(change.actor) || recordOf(change).header.deps.some(isAhead)) return false
    next.set(change.actor, change.last + 1)
  }
  return true
}

/** An edit is repeated only once, so the actor that is derived from it is new. */
function successorOf(edit: LocalChange, lost: LocalChange): ActorId {
  const name = encodeUtf8(JSON.stringify([edit.actor, edit.first, lost.actor, lost.first]))
  const words = [0, 1, 2].map((seed) => checksum32(name, seed))
  const epoch = Uint8Array.from(words.flatMap((word) => [word, word >>> 8, word >>> 16, word >>> 24]))
  return actorId(replicaOf(edit.actor), epoch)
}

/** Sorting may have swapped the edits of two tabs, but `saved()` relies on ascending orders among own changes. */
export function inOrder(changes: readonly LocalChange[], own: ActorId): LocalChange[] {
  let order = Infinity
  const lower = (change: LocalChange): LocalChange => {
    if (change.actor !== own) return change
    order = Math.min(order, change.order)
    return { ...change, order }
  }
  return changes.toReversed().map(lower).reverse()
}
