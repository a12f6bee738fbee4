import { type Actor, actorId, type Doc, replicaOf } from '@joinery/core'
import type { DocumentHead, DocumentKey, StoreIdentity } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { nameOf } from './document-name.ts'
import { successorOf } from './successor.ts'

const EPOCH_BYTES = 12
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

/** Returns an epoch that sorts after earlier epochs. Sets are ordered by actor, so new elements then come last. */
function runEpoch(): Uint8Array {
  const epoch = crypto.getRandomValues(Buffer.alloc(EPOCH_BYTES)).fill(0xff, 0, 2)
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

  /** The current temporary actor. It changes whenever the store may have been rolled back. */
  get run(): Actor | undefined {
    return this.#current
  }

  /** On a shared store, creates a new temporary actor for documents loaded from now on. */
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
