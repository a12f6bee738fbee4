/**
 * Actors are the authors of changes. A replica id is a name that the user chooses. An actor id adds an epoch of 96
 * random bits and belongs to one uninterrupted history of the replica. A replica whose state may have been lost, copied
 * or rolled back continues as a new actor, because a join cannot repair a dot that was used twice.
 */

import { ORDERED, sixBits } from '../codec/six-bits.ts'
import { compareUtf8, isWellFormed, takesMore } from '../codec/utf8.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import type { HybridClock } from './hybrid-clock.ts'

/** The name of a device or node. Unlike an actor id, it has no epoch, so it is the same across restarts. */
export type ReplicaId = string & { readonly brand: 'ReplicaId' }

/** `replica~epoch`, where the epoch is 16 characters of six bits each. */
export type ActorId = string & { readonly brand: 'ActorId' }

/** The identity and clock that a document or standalone type writes with. */
export interface Actor {
  /** Identifies the writer. Two copies of a document must never write with the same id. */
  readonly id: ActorId
  /** Supplies the timestamps that decide between concurrent writes. */
  readonly clock: HybridClock
}

const EPOCH_LENGTH = 16
const EPOCH_BYTES = 12

/** Validates a replica id: 1 to 128 bytes of well-formed UTF-8. Throws `CORE_ID_INVALID`. */
export function replicaId(name: string): ReplicaId {
  if (!isWellFormed(name) || name === '' || takesMore(name, limits.replicaIdBytesMax)) {
    refuse('CORE_ID_INVALID', explain('invalid replica id'))
  }
  return name as ReplicaId
}

/** Builds an actor id from a replica id and 12 random bytes. */
export function actorId(replica: ReplicaId, epoch: Uint8Array): ActorId {
  if (epoch.length !== EPOCH_BYTES) refuse('CORE_ID_INVALID', explain('invalid epoch'))
  return `${replica}~${sixBits(epoch)}` as ActorId
}

/** Validates a string as an actor id. Throws `CORE_ID_INVALID`. */
export function parseActorId(text: string): ActorId {
  const split = text.length - EPOCH_LENGTH
  replicaId(text.slice(0, Math.max(0, split - 1)))
  if (!/~[-\w]{16}$/.test(text)) {
    refuse('CORE_ID_INVALID', explain('invalid actor id'))
  }
  return text as ActorId
}

/** Returns the replica's name: the actor id without its epoch. */
export function replicaOf(actor: ActorId): ReplicaId {
  return actor.slice(0, -EPOCH_LENGTH - 1) as ReplicaId
}

export function epochOf(actor: ActorId): string {
  return actor.slice(-EPOCH_LENGTH)
}

/** Returns a stable pseudo-random number in [0, 1), derived from the last character of the actor's epoch. */
export function chanceOf(actor: ActorId): number {
  return ORDERED.indexOf(actor.slice(-1)) / ORDERED.length
}

/** Compares actors in canonical order: by the UTF-8 bytes of the replica id, then by epoch. */
export function compareActorIds(a: ActorId, b: ActorId): number {
  if (a === b) return 0
  // Avoid splitting the ids, because concurrent inserts at one position compare many actors. Epochs are ASCII.
  return compareUtf8(a, b, a.length - EPOCH_LENGTH - 1, b.length - EPOCH_LENGTH - 1) || (a < b ? -1 : 1)
}

/**
 * Maps the actors of one document to small integers, in order of appearance. These indices never leave the process:
 * each encoded block has its own table.
 */
export class ActorTable {
  readonly ids: ActorId[] = []
  readonly #indices = new Map<ActorId, number>()

  /** Returns the index of an actor, adding the actor if it is new. */
  intern(id: ActorId): number {
    const known = this.#indices.get(id)
    if (known !== undefined) return known
    const index = this.ids.length
    if (index >= limits.actorsMax) refuse('CORE_LIMIT_EXCEEDED', explain('limits.actorsMax exceeded'))
    this.ids.push(id)
    this.#indices.set(id, index)
    return index
  }

  /** Keeps only the first `count` actors. Used to drop the actors that rejected input has added. */
  truncate(count: number): void {
    while (this.ids.length > count) this.#indices.delete(this.ids.pop() as ActorId)
  }

  find(id: ActorId): number | undefined {
    return this.#indices.get(id)
  }

  id(index: number): ActorId {
    return this.ids[index] as ActorId
  }

  readonly compare = (a: number, b: number): number => compareActorIds(this.id(a), this.id(b))
}
