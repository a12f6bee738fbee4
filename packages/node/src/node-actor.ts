/**
 * The actor of a node. It is persisted and reused as long as the store cannot have lost data. A restored, copied or
 * rolled back store gets a new actor, because merging cannot repair a dot that was used twice. The same happens if
 * peers turn out to have changes by this actor that are missing here.
 *
 * If a single document is lost, only that document gets a new actor, because bounded-counter credits are per actor.
 */
import { type Actor, type ActorId, actorId, type HybridClock, parseActorId, replicaId, replicaOf } from '@joinery/core'
import { boundValue, ownValuePrefix, requireFinished, type Store, setBoundValue } from '@joinery/sync'
import type { ActorChoice } from '@joinery/sync/replication'

const VALUE = `${ownValuePrefix}node/actor`
/** Store key for the actors of repaired documents, saved together with the node's main actor. */
const REPAIRED = `${ownValuePrefix}node/repaired`
/** Maximum number of documents with their own actor. Above this limit, all documents switch to one new actor. */
const REPAIRED_MAX = 100
const EPOCH_BYTES = 12

interface Repaired {
  readonly besides: ActorId
  readonly lives: Readonly<Record<string, ActorId>>
}

export interface NodeActorOptions {
  readonly store: Pick<Store, 'identity' | 'value' | 'setValue'>
  readonly node: string
  readonly clock: HybridClock
  readonly randomBytes: (count: number) => Uint8Array
}

export class NodeActor {
  readonly #options: NodeActorOptions
  #id: ActorId
  #durable: Promise<void> = Promise.resolve()
  #isDurable = true
  /** Incremented whenever the actors change and need to be stored. */
  #revision = 0
  /** Whether the actor was created since startup. If so, this node has all of the actor's changes that peers have. */
  #isFresh = false
  /** Incarnations that were opened with the current actor. */
  readonly #used = new Set<string>()
  readonly #repaired = new Map<string, ActorId>()

  private constructor(options: NodeActorOptions, id: ActorId) {
    this.#options = options
    this.#id = id
  }

  /** Throws `STORE_UNFINISHED` if the store's data is incomplete. */
  static async open(options: NodeActorOptions): Promise<NodeActor> {
    const { store, node } = options
    await requireFinished(store)
    const kept = await boundValue(store, VALUE)
    const known = kept === undefined ? undefined : parseActorId(kept)
    const actor = new NodeActor(options, known ?? newId(options))
    // Create a new actor on the first start, or if the node has been renamed.
    if (known === undefined || replicaOf(known) !== node) {
      actor.renew()
      await actor.durable()
    } else await actor.#recall()
    return actor
  }

  /** Loads the actor ids of repaired documents. Ids saved under a different main actor are stale and are ignored. */
  async #recall(): Promise<void> {
    const kept = await this.#options.store.value(REPAIRED)
    if (kept === undefined) return
    const { besides, lives: incarnations } = JSON.parse(kept) as Repaired
    if (besides !== this.#id) return
    for (const [incarnation, id] of Object.entries(incarnations)) this.#repaired.set(incarnation, parseActorId(id))
  }

  /** The most recently created actor. Changes whenever the node has lost data. */
  get latest(): ActorId {
    return [...this.#repaired.values()].at(-1) ?? this.#id
  }

  ofIncarnation(incarnation: string): Actor {
    return { id: this.#repaired.get(incarnation) ?? this.#id, clock: this.#options.clock }
  }

  /**
   * Returns the actor to open an incarnation with. `choice` is `new` if changes by the current actor were lost. After a
   * disk restore, one new actor is enough for all documents.
   */
  forIncarnation(incarnation: string, choice: ActorChoice): Actor {
    const isUsed = !this.#isFresh || this.#used.has(incarnation) || this.#repaired.has(incarnation)
    if (choice === 'new' && isUsed) this.renew()
    this.#used.add(incarnation)
    return this.ofIncarnation(incarnation)
  }

  /** Forgets an incarnation that was deleted, and so is never opened again. */
  release(incarnation: string): void {
    this.#used.delete(incarnation)
  }

  /** Returns a new actor for a single document whose stored content was lost. */
  forRepair(incarnation: string): Actor {
    if (this.#repaired.size >= REPAIRED_MAX) return this.forIncarnation(incarnation, 'new')
    // Delete first so that the newest entry is last in the map.
    this.#repaired.delete(incarnation)
    this.#repaired.set(incarnation, newId(this.#options))
    this.#keepSoon()
    return this.ofIncarnation(incarnation)
  }

  /** Returns an unused actor that is not stored, for changes to documents that other nodes store. */
  temporary(): Actor {
    return { id: newId(this.#options), clock: this.#options.clock }
  }

  /** Creates a new actor. Its changes must not be stored before `durable` resolves. */
  renew(): void {
    this.#id = newId(this.#options)
    this.#isFresh = true
    this.#used.clear()
    this.#repaired.clear()
    this.#keepSoon()
  }

  #keepSoon(): void {
    this.#isDurable = false
    this.#revision += 1
    this.#durable = this.#durable.then(() => this.#keep())
    this.#durable.catch(() => {
      // `durable` reports the error.
    })
  }

  /** Resolves once the actor is durably stored. */
  async durable(): Promise<void> {
    if (this.#isDurable) return
    try {
      await this.#durable
    } catch (error) {
      this.#durable = this.#keep()
      this.#durable.catch(() => {
        // Avoid an unhandled rejection. The next `durable()` call awaits this retry and throws its error.
      })
      throw error
    }
  }

  async #keep(): Promise<void> {
    const { store } = this.#options
    const revision = this.#revision
    const id = this.#id
    const repaired: Repaired = { besides: id, lives: Object.fromEntries(this.#repaired) }
    if (this.#repaired.size > 0) await store.setValue(REPAIRED, JSON.stringify(repaired))
    await setBoundValue(store, VALUE, id)
    if (this.#revision === revision) this.#isDurable = true
  }
}

function newId({ node, randomBytes }: NodeActorOptions): ActorId {
  return actorId(replicaId(node), randomBytes(EPOCH_BYTES))
}
