/**
 * Content-addressed actors, whose id is the hash of their only change. Replicas that create the same change get the
 * same actor, and nothing else can be written under it. The change has the earliest time, so concurrent edits win.
 */
import { type Actor, type ActorId, actorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import { unnamed } from '../causality/reserved-actors.ts'
import { sha256 } from '../codec/sha256.ts'
import { type Change, flagsOf } from './change.ts'
import { rewriteChange } from './restamp.ts'

export const CONTENT_MICROS = 1

/** The placeholder incarnation used when hashing a change. */
export const NOWHERE = 'seed'

const EPOCH_BYTES = 12

/** Returns a placeholder actor to write a change with. The real id is derived from the finished change. */
export function unnamedActor(replica: ReplicaId): Actor {
  return { id: unnamed(replica), clock: new HybridClock(() => 0) }
}

/** Derives the id of a change's author from the hash of its content. */
export function contentActor(change: Change): ActorId {
  const replica = replicaOf(change.header.actor)
  const bytes = changeBy(unnamed(replica), change, NOWHERE)
  return actorId(replica, sha256(bytes).subarray(0, EPOCH_BYTES))
}

/** Re-encodes a change with a different author and incarnation. */
export function changeBy(actor: ActorId, { header, actors, ...change }: Change, incarnation: string): Uint8Array {
  return rewriteChange(
    { ...change, actors: [actor, ...actors.slice(1)], header: { ...header, actor } },
    { incarnation },
  )
}

/** Whether a change is the only change of a content-addressed actor, and matches that actor's hash. */
export function isNamedByContent(change: Change): boolean {
  const { header } = change
  const isOnly = header.first === 1 && header.previous === 0
  return (
    isOnly && header.timeMicros === CONTENT_MICROS && flagsOf(header) === 0 && contentActor(change) === header.actor
  )
}
