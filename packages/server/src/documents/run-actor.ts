/**
 * The actor under which a server writes to a stored document. A shared database can be set back without a trace. The
 * actor that it keeps would then use dots again that devices still have, and two changes with one dot never merge. So a
 * server on such a store has a new actor for each run. Only rights in bounded counters stay with the stored actor.
 */
import { randomBytes } from 'node:crypto'
import { type Actor, actorId, type Doc, replicaOf } from '@joinery/core'
import type { DocumentHead, DocumentKey, StoreIdentity } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import { successorOf } from './successor.ts'

const EPOCH_BYTES = 12
/** Documents that are remembered to need the stored actor. One that is forgotten is loaded once more. */
const STORED_MAX = 10_000

/** For each actor that ends with its run, and so must not gain rights, the stored one that it stands in for. */
const storedActors = new WeakMap<Actor, Actor>()

export function storedActorOf({ actor }: Doc): Actor {
  return storedActors.get(actor) ?? actor
}

/** The write has to be made again under the stored actor. */
export class StoredActorNeeded extends Error {}

/** Throws `StoredActorNeeded`. */
export function requireStoredActor({ actor }: Doc): void {
  if (storedActors.has(actor)) throw new StoredActorNeeded('rights in a bounded counter belong to the stored actor')
}

/** Sets list their elements by actor. So that new ones come last, a run sorts after stored actors and earlier runs. */
function runEpoch(): Uint8Array {
  const epoch = randomBytes(EPOCH_BYTES).fill(0xff, 0, 2)
  epoch.writeUIntBE(Date.now(), 2, 6)
  return epoch
}

export class RunActors {
  readonly #stored: Actor
  readonly #isShared: boolean
  readonly #needStored = new Set<string>()
  #current: Actor | undefined

  constructor(stored: Actor, { seat }: StoreIdentity) {
    this.#stored = stored
    this.#isShared = seat !== undefined
    this.renew()
  }

  /** Changes whenever the store may have been set back. */
  get run(): Actor | undefined {
    return this.#current
  }

  /** Begins another run, for documents that are loaded from now on. */
  renew(): void {
    const { id, clock } = this.#stored
    if (this.#isShared) this.#current = { id: actorId(replicaOf(id), runEpoch()), clock }
  }

  useStored(key: DocumentKey): void {
    if (this.#needStored.size === STORED_MAX) this.#needStored.clear()
    this.#needStored.add(nameOf(key))
  }

  of(head: DocumentHead): Actor {
    const { type, lossAt } = documentAttributes(head)
    const afterLoss = (actor: Actor): Actor => (lossAt === undefined ? { ...actor } : successorOf(actor, lossAt))
    const stored = afterLoss(this.#stored)
    if (this.#current === undefined || type === 'bcounter' || this.#needStored.has(nameOf(head.key))) return stored
    const actor = afterLoss(this.#current)
    storedActors.set(actor, stored)
    return actor
  }
}
