/**
 * Tracks delta consumers and their acknowledgements. Consumers have no queues: pending deltas are computed from the
 * documents, so no delta is lost before it is acknowledged, and abandoned consumers cost nothing. Acknowledgements are
 * durable. Deltas that were returned but not acknowledged are returned again after a restart.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { CatalogError } from '../errors.ts'
import type { CatalogLimits } from '../limits.ts'
import { type ChangeRange, ChangeSet, type ChangeSetJson } from './change-set.ts'

const PREFIX = `${ownValuePrefix}catalog/consumer/`
/** Store key that is set on first use. If it exists, consumers may hold page versions from an earlier run. */
const USED = `${ownValuePrefix}catalog/begun`

/** What to acknowledge: specific changes, a page version, or all deltas since the last request that had no cursor. */
export type Clearing = { readonly changes: readonly string[] } | { readonly version: number } | 'returned'

/** A page of deltas that was returned to the consumer. */
interface Page {
  readonly version: number
  /** Identifies the chain of cursor-linked pages by the version of its first page. */
  readonly chain: number
  readonly changes: ReadonlyMap<string, ChangeRange>
}

/** Size of the random first version after a restart. 48 bits can be represented exactly in any language. */
const FIRST_VERSION_BYTES = 6

type ConsumerLimits = Pick<CatalogLimits, 'consumersMax' | 'consumerVersionsMax'>

export class Consumer {
  readonly acknowledged: ChangeSet
  readonly #limits: ConsumerLimits
  /** Everything returned in this chain of pages, acknowledged or not. */
  #returned = new ChangeSet()
  #pages: Page[] = []
  #lastVersion: number
  #chain: number

  /**
   * @param firstVersion must differ on each start, so that a late acknowledgement of a page returned before a restart
   *   is not mistaken for an acknowledgement of a newer page.
   */
  constructor(acknowledged: ChangeSet, firstVersion: number, limits: ConsumerLimits) {
    this.acknowledged = acknowledged
    this.#lastVersion = firstVersion
    this.#chain = firstVersion + 1
    this.#limits = limits
  }

  /**
   * Starts a new chain of pages. Acknowledging a new page must not acknowledge deltas from the previous chain: the
   * consumer may have lost those deltas, and the new chain might only repeat them on a later page.
   */
  startChain(): void {
    this.#returned = new ChangeSet()
    this.#chain = this.#lastVersion + 1
  }

  /** Records a page. Returns the version that acknowledges it and the previous pages of its chain. */
  returned(changes: ReadonlyMap<string, ChangeRange>): number {
    for (const change of changes.values()) this.#returned.add(change)
    // An empty page needs a new version only if unacknowledged pages remain.
    if (changes.size === 0 && this.#pages.length === 0) return this.#lastVersion
    this.#lastVersion += 1
    this.#pages.push({ version: this.#lastVersion, chain: this.#chain, changes })
    if (this.#pages.length > this.#limits.consumerVersionsMax) this.#pages.shift()
    return this.#lastVersion
  }

  /** Returns the number of acknowledged changes. Throws `CATALOG_VERSION_UNKNOWN`. */
  clear(clearing: Clearing): number {
    if (clearing === 'returned') {
      this.acknowledged.join(this.#returned)
      return this.#dropPages(this.#lastVersion, this.#chain).size
    }
    return 'version' in clearing ? this.#clearVersion(clearing.version) : this.#clearNamed(clearing.changes)
  }

  #clearVersion(version: number): number {
    const oldest = this.#pages[0]?.version ?? this.#lastVersion + 1
    const isKnown = Number.isInteger(version) && version >= oldest - 1 && version <= this.#lastVersion
    if (!isKnown)
      throw new CatalogError('CATALOG_VERSION_UNKNOWN', `version ${version} was never sent to this consumer`)
    const chain = this.#pages.find((page) => page.version === version)?.chain
    const changes = this.#dropPages(version, chain)
    for (const change of changes.values()) this.acknowledged.add(change)
    return changes.size
  }

  /** Drops all pages up to `version`. Returns the changes of the dropped pages that belong to `chain`. */
  #dropPages(version: number, chain: number | undefined): ReadonlyMap<string, ChangeRange> {
    const dropped = this.#pages.filter((page) => page.version <= version)
    this.#pages = this.#pages.slice(dropped.length)
    return new Map(dropped.filter((page) => page.chain === chain).flatMap(({ changes }) => [...changes]))
  }

  #clearNamed(names: readonly string[]): number {
    let count = 0
    for (const name of new Set(names)) {
      const change = this.#pages.map(({ changes }) => changes.get(name)).find((found) => found !== undefined)
      if (change === undefined) continue
      this.acknowledged.add(change)
      count += 1
    }
    return count
  }
}

interface ConsumersOptions {
  readonly store: Pick<Store, 'value' | 'values' | 'setValue'>
  readonly randomBytes: (count: number) => Uint8Array
  readonly limits: ConsumerLimits
}

export class Consumers {
  readonly #options: ConsumersOptions
  /** Consumers by name, ordered from least to most recently active. */
  readonly #byName = new Map<string, Consumer>()
  /** True if no stale acknowledgement can arrive, in which case versions can start at 1. */
  #isNew: boolean

  private constructor(options: ConsumersOptions, isNew: boolean) {
    this.#options = options
    this.#isNew = isNew
  }

  static async open(options: ConsumersOptions): Promise<Consumers> {
    const { store } = options
    const consumers = new Consumers(options, (await store.value(USED)) === undefined && (await markUsed(store)))
    for (const { name, value } of await store.values(PREFIX)) {
      const acknowledged = ChangeSet.of(JSON.parse(value) as ChangeSetJson)
      consumers.#byName.set(name.slice(PREFIX.length), consumers.#create(acknowledged))
    }
    return consumers
  }

  #create(acknowledged: ChangeSet): Consumer {
    const { randomBytes, limits } = this.#options
    if (this.#isNew) return new Consumer(acknowledged, 0, limits)
    const random = Buffer.from(randomBytes(FIRST_VERSION_BYTES))
    return new Consumer(acknowledged, random.readUIntBE(0, FIRST_VERSION_BYTES), limits)
  }

  get count(): number {
    return this.#byName.size
  }

  /** Returns the consumer with this name, or creates it. */
  obtain(name: string): Consumer {
    const consumer = this.#byName.get(name) ?? this.#create(new ChangeSet())
    this.#byName.delete(name)
    this.#byName.set(name, consumer)
    const [oldest] = this.#byName.keys()
    if (this.#byName.size > this.#options.limits.consumersMax && oldest !== undefined) this.#forget(oldest)
    return consumer
  }

  /** Evicts a consumer. If it comes back, it receives all deltas again, which is harmless. */
  #forget(name: string): void {
    this.#byName.delete(name)
    this.#isNew = false
    this.#options.store.setValue(PREFIX + name, undefined).catch(() => {
      // Ignore the error: after a restart, the consumer is reloaded and evicted again if the limit is exceeded.
    })
  }

  /** Stores an acknowledgement durably and returns the number of changes. Throws `CATALOG_VERSION_UNKNOWN`. */
  async clear(name: string, clearing: Clearing): Promise<number> {
    const consumer = this.obtain(name)
    const count = consumer.clear(clearing)
    if (count > 0) await this.#options.store.setValue(PREFIX + name, JSON.stringify(consumer.acknowledged))
    return count
  }
}

/** Sets the `USED` key. Returns false if the write fails, for example on a full disk. */
async function markUsed(store: ConsumersOptions['store']): Promise<boolean> {
  return await store.setValue(USED, '1').then(
    () => true,
    () => {
      // Ignore the error: page versions then start at random numbers, which is always safe.
      return false
    },
  )
}
