/**
 * A **renamed actor** owns a branch after a fork. Its name is derived from the forked actor and the branch's first
 * change, so all nodes choose the same name and can identify the branch from it.
 */
import { type ActorId, replicaOf } from '@joinery/core'
import type { Boundary } from '../../messages/boundaries.ts'

export class RenamedActors {
  readonly #names = new Set<ActorId>()
  /** The chain checks embedded in the names, used to reject most lookups without building a name. */
  readonly #checks = new Set<number>()
  readonly #origins = new Set<string>()
  /** XOR of the chain checks embedded in the names; 0 for an empty set. */
  checksum = 0

  get size(): number {
    return this.#names.size
  }

  /** Adds the given actors, ignoring any that are not renamed actors. */
  add(actors: Iterable<ActorId>): this {
    for (const actor of actors) {
      if (!isRenamedActor(actor) || this.#names.has(actor)) continue
      const check = checkIn(actor)
      this.#names.add(actor)
      this.#checks.add(check)
      this.#origins.add(originOf(actor))
      this.checksum = (this.checksum ^ check) >>> 0
    }
    return this
  }

  /** Returns whether the change ending at `first` starts a branch that was renamed to an actor in this set. */
  includes(actor: ActorId, first: Boundary): boolean {
    if (!this.#checks.has(first.check)) return false
    const renamed = renamedActor(actor, first)
    return renamed !== actor && this.#names.has(renamed)
  }

  /** Returns whether this set may contain a renamed branch of `actor`. */
  mayConcern(actor: ActorId): boolean {
    return this.#names.size > 0 && this.#origins.has(originOf(actor))
  }

  /** Returns the renamed actors that own a branch of `actor`. */
  of(actor: ActorId): ActorId[] {
    return [...this.#names].filter((renamed) => isRenamedFrom(renamed, actor))
  }

  [Symbol.iterator](): Iterator<ActorId> {
    return this.#names.values()
  }
}

/** Matches a renamed epoch: `zz`, 4 characters of the old epoch, and the first change's check and counter in hex. */
const RENAMED = /~zz([-\w]{4})([0-9a-f]{8})[0-9a-f]{2}$/
const ORIGIN_LENGTH = 4

export function isRenamedActor(actor: ActorId): boolean {
  return RENAMED.test(actor)
}

/** Extracts the chain check of the branch's first change from a renamed actor's name. */
function checkIn(renamed: ActorId): number {
  return Number.parseInt(RENAMED.exec(renamed)?.[2] ?? '0', 16)
}

/** Whether a renamed actor continues a branch of this actor. */
export function isRenamedFrom(renamed: ActorId, actor: ActorId): boolean {
  return renamed !== actor && isRenamedActor(renamed) && renamed.startsWith(originOf(actor))
}

/** Returns the name prefix shared by all renamed actors derived from `actor`. */
function originOf(actor: ActorId): string {
  return `${replicaOf(actor)}~zz${RENAMED.exec(actor)?.[1] ?? actor.slice(-ORIGIN_LENGTH)}`
}

/** Derives the name of the actor that owns a branch, given the boundary of the branch's first change. */
export function renamedActor(actor: ActorId, { counter, check }: Boundary): ActorId {
  const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0')
  return `${originOf(actor)}${hex(check, 8)}${hex(counter & 255, 2)}` as ActorId
}
