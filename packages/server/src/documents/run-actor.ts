import { type Actor, actorId, type Doc, replicaOf } from '@joinery/core'
import type { DocumentHead, DocumentKey, Store } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import { epochOf, newEpoch } from './store-id.ts'
import { successorOf } from './successor.ts'

/** The maximum number of documents remembered as needing the persistent actor. Forgetting one costs an extra load. */
const STORED_MAX = 10_000

/** Maps each temporary actor to the persistent one, which alone may hold the server's share of a bounded counter. */
const storedActors = new WeakMap<Actor, Actor>()

export function storedActorOf({ actor }: Doc): Actor {
  return storedActors.get(actor) ?? actor
}

/** Signals that the write must be retried with the server's persistent actor. */
export class StoredActorNeeded extends Error {}

/** Throws `StoredActorNeeded` if the document was loaded with a temporary actor. */
export function requireStoredActor({ actor }: Doc): void {
  if (storedActors.has(actor))
    throw new StoredActorNeeded('a bounded counter cannot be changed with a temporary actor id')
}

export class RunActors {
  readonly #stored: Actor
  readonly #store: Pick<Store, 'identity'>
  readonly #needStored = new Set<string>()
  #current: Actor | undefined

  constructor(stored: Actor, store: Pick<Store, 'identity'>) {
    this.#stored = stored
    this.#store = store
    this.renew()
  }

  /** The current temporary actor. It changes whenever the store may have been rolled back. */
  get run(): Actor | undefined {
    return this.#current
  }

  /** Sets the actor for documents loaded from now on: a new one on a shared store, or else that of a renewed id. */
  renew(): void {
    const { id, clock } = this.#stored
    const { seat, storeId } = this.#store.identity
    const epoch = seat === undefined ? epochOf(storeId) : newEpoch()
    if (epoch !== undefined) this.#current = { id: actorId(replicaOf(id), epoch), clock }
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
