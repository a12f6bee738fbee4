/**
 * The store id that clients see. A store cannot tell that a disk snapshot has set it back, so a server that learns of
 * it appends a new epoch to the id, which voids every version number that clients have.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { announceChange } from '../values/announce.ts'
import { overriding, unlessDamaged } from './watched-store.ts'

const VALUE = `${ownValuePrefix}renewed-id`
const SUFFIX = /~([0-9a-f]{24})$/
const EPOCH_BYTES = 12

/** Returns an epoch that sorts after earlier epochs. Sets are ordered by actor, so new elements then come last. */
export function newEpoch(): Buffer {
  const epoch = crypto.getRandomValues(Buffer.alloc(EPOCH_BYTES)).fill(0xff, 0, 2)
  epoch.writeUIntBE(Date.now(), 2, 6)
  return epoch
}

/** Returns the epoch of an id that has been renewed. */
export function epochOf(storeId: string): Uint8Array | undefined {
  const hex = SUFFIX.exec(storeId)?.[1]
  return hex === undefined ? undefined : Buffer.from(hex, 'hex')
}

/** Returns the store with the id that it gave itself, which no client can make a server change. */
export function withOwnId(store: Store): Store {
  return overriding(store, { identity: { ...store.identity, storeId: store.identity.storeId.replace(SUFFIX, '') } })
}

export class StoreId {
  readonly #store: Store
  readonly #watchers = new Set<() => void>()
  #identity: Store['identity']

  private constructor(store: Store) {
    this.#store = store
    this.#identity = store.identity
  }

  static async open(store: Store): Promise<StoreId> {
    const id = new StoreId(store)
    await id.refresh()
    return id
  }

  /** Returns a store whose identity follows this id. */
  shownBy(store: Store): Store {
    return overriding(store, Object.defineProperty({}, 'identity', { get: () => this.#identity }))
  }

  /** Gives the store a new id, on all of its servers. */
  async renew(): Promise<void> {
    await this.#store.setValue(VALUE, `${this.#store.identity.storeId}~${newEpoch().toString('hex')}`)
    await this.refresh()
    await announceChange(this.#store)
  }

  /** Takes over the id that another server has stored. */
  async refresh(): Promise<void> {
    const { identity } = this.#store
    const storeId = await unlessDamaged(this.#store.value(VALUE))
    if (storeId?.replace(SUFFIX, '') !== identity.storeId || storeId === this.#identity.storeId) return
    this.#identity = { ...identity, storeId }
    for (const onChange of [...this.#watchers]) onChange()
  }

  /** Calls `onChange` whenever the id has changed. Returns a function that unsubscribes. */
  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }
}
