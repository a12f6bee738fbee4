/**
 * An immutable version vector: for each actor, the counter up to which all its dots are known (Parker et al., 1983).
 * Two replicas compare vectors to find out which changes the other is missing.
 */
import { type ActorId, compareActorIds } from './actor.ts'
import type { Dot } from './dot.ts'

/** The causal relation between two versions. */
export type CausalOrder = 'equal' | 'before' | 'after' | 'concurrent'

/** The version of a document: the highest counter that it includes from each actor. Immutable. */
export class VersionVector {
  readonly #counters: ReadonlyMap<ActorId, number>

  /** Drops entries with counter 0, so that equal vectors have the same representation. */
  constructor(entries: Iterable<readonly [ActorId, number]> = []) {
    this.#counters = new Map(
      [...entries].filter(([, counter]) => counter > 0).sort(([a], [b]) => compareActorIds(a, b)),
    )
  }

  /** Returns the number of dots seen from an actor; 0 if the actor is unknown. */
  get(actor: ActorId): number {
    return this.#counters.get(actor) ?? 0
  }

  /** Returns whether this version includes the operation that `dot` identifies. */
  contains(dot: Dot): boolean {
    return dot.counter <= this.get(dot.actor)
  }

  /** Returns the entries, sorted by actor. */
  entries(): IterableIterator<[ActorId, number]> {
    return this.#counters.entries()
  }

  /** The number of actors with a counter above 0. */
  get size(): number {
    return this.#counters.size
  }

  /** Returns the entry-wise maximum of both vectors. */
  join(other: VersionVector): VersionVector {
    const joined = new Map(this.#counters)
    for (const [actor, counter] of other.entries()) joined.set(actor, Math.max(counter, this.get(actor)))
    return new VersionVector(joined)
  }

  /** `before` means that `other` includes this version and more. */
  compare(other: VersionVector): CausalOrder {
    if (includes(this, other)) return includes(other, this) ? 'equal' : 'after'
    return includes(other, this) ? 'before' : 'concurrent'
  }

  /** Returns the counters as an object keyed by actor id. */
  toJSON(): Record<string, number> {
    return Object.fromEntries(this.entries())
  }
}

/** Whether `version` has every change of `other`. */
export function includes(version: VersionVector, other: VersionVector): boolean {
  for (const [actor, counter] of other.entries()) if (version.get(actor) < counter) return false
  return true
}
