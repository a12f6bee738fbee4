/** Updates saved versions when a document is compacted or deleted, a person is erased or a checkpoint expires. */
import type { Doc } from '@joinery/core'
import { readHeads } from '@joinery/storage/archive'
import type { DocumentHead, DocumentKey, OnDamaged, Store } from '@joinery/sync'
import { companionTenant, isCompanionTenant, ownerOf, pages } from '@joinery/sync/internal'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { ERASED } from '../../documents/arrivals.ts'
import { labelOf, nameOf } from '../../documents/document-name.ts'
import type { ExpirySweep } from '../../documents/expiry-sweep.ts'
import type { Cut, KeptVersions } from '../../documents/kept-versions.ts'
import { isConflict } from '../../documents/other-servers.ts'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { type CheckpointOptions, takeCheckpoints, thinStored } from './checkpoints.ts'
import { readNumbered, renumber } from './lost-versions.ts'
import { isClear, isUnnamed, type Slot, type Slots, slotsOf } from './slots.ts'

export interface KeeperOptions extends CheckpointOptions {
  /** False if the operator wants no history at all. */
  readonly takesCheckpoints: boolean
  /** Runs first in each sweep. */
  readonly expiry?: Pick<ExpirySweep, 'run'>
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** The retry limit for conflicts. Each conflict means that another write succeeded, so some writer makes progress. */
const ATTEMPTS_MAX = 30
const TENANTS_PAGE = 100

/** Retries a task that conflicts with another server's writes to the same saved versions. */
async function retrying<A>(task: () => Promise<A>): Promise<A> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await task()
    } catch (error) {
      if (!isConflict(error) || attempt === ATTEMPTS_MAX) throw error
    }
  }
}

/** Throws `STORE_CONFLICT` if another server changes the slots concurrently. */
async function clearUnnamed(slots: Slots, key: DocumentKey): Promise<void> {
  const { used, free } = await slots.read(key)
  const heads = [...used.filter(isUnnamed).map(({ head }) => head), ...free.filter((head) => !isClear(head))]
  for (const head of heads) await slots.clear(key, head)
}

export class Keeper implements KeptVersions {
  readonly #options: KeeperOptions
  readonly #mutex = new KeyedMutex()
  #sweeping: Promise<void> | undefined
  #isClosed = false

  constructor(options: KeeperOptions) {
    this.#options = options
  }

  get options(): KeeperOptions {
    return this.#options
  }

  /** Runs a task that writes to a document's saved versions, retrying on conflicts with other servers. */
  writing<A>(key: DocumentKey, task: () => Promise<A>): Promise<A> {
    return this.#mutex.run(nameOf(key), () => retrying(task))
  }

  at(head: DocumentHead, version: number): Promise<Doc | undefined> {
    const { slots } = this.#options
    return retrying(async () => {
      const slot = slotsOf(await readNumbered(this.#options, head), head).find(({ kept }) => kept.version === version)
      return slot && slots.load(slot)
    })
  }

  async *all(head: DocumentHead): AsyncGenerator<Doc> {
    const { slots } = this.#options
    const shelf = await readNumbered(this.#options, head)
    if (shelf.damage.length > 0) throw shelf.damage[0]
    for (const slot of slotsOf(shelf, head)) {
      // On a conflict, look the version up again: concurrent thinning may have removed it or kept a different copy.
      const doc = await slots.load(slot).catch((error: unknown) => {
        if (!isConflict(error)) throw error
        return this.at(head, slot.kept.version)
      })
      if (doc !== undefined) yield doc
      await yieldToEventLoop()
    }
  }

  async revision(key: DocumentKey): Promise<string> {
    const { heads } = await this.#options.slots.read(key)
    return JSON.stringify([...heads].map(([id, { version }]) => [id, version]))
  }

  async heldFor(key: DocumentKey): Promise<(incarnation: string) => boolean> {
    const { heads, damage } = await this.#options.slots.read(key)
    return (incarnation) => damage.length > 0 || [...heads.values()].some((head) => head.incarnation === incarnation)
  }

  async beforeCut(cut: Cut): Promise<void> {
    const { key } = cut.head
    try {
      await this.writing(key, async () => {
        await renumber(this.#options, cut.head)
        if (!cut.isAutomatic || !this.#options.takesCheckpoints) return
        if (await takeCheckpoints(this.#options, cut)) await this.prune(key)
      })
    } catch (cause) {
      // Let the compaction continue, because a log that is never truncated would fill the disk.
      this.#options.onWarning?.(`checkpoints of ${labelOf(key)} could not be stored`, cause)
    }
  }

  discardUnnamed(key: DocumentKey): Promise<void> {
    return this.writing(key, () => clearUnnamed(this.#options.slots, key))
  }

  async mentions(key: DocumentKey, subject: string, onDamaged?: OnDamaged): Promise<boolean> {
    const { used, damage } = await this.#options.slots.read(key)
    for (const error of damage) {
      if (onDamaged === undefined) throw error
      onDamaged(error)
    }
    return used.some((slot) => authorsOf(slot).some((author) => author?.who === subject))
  }

  forget(key: DocumentKey, subject: string): Promise<void> {
    const { slots } = this.#options
    return this.writing(key, async () => {
      for (const slot of (await slots.read(key)).used) {
        if (!authorsOf(slot).some((author) => author?.who === subject)) continue
        const { kept } = slot
        if ('name' in kept) await slots.describe(slot, { ...kept, namedBy: undefined })
        else {
          const authors = kept.authors.map((author) => (author.who === subject ? { ...author, who: ERASED } : author))
          await slots.describe(slot, { ...kept, authors })
        }
      }
    })
  }

  async forgetInMissing(tenant: string, subject: string, onDamaged: OnDamaged): Promise<void> {
    const { store } = this.#options
    for await (const key of ownersIn(store, companionTenant(tenant), onDamaged)) {
      const isMissing = (await unlessDamaged(store.head(key))) === undefined
      if (isMissing && (await this.mentions(key, subject, onDamaged))) await this.forget(key, subject)
    }
  }

  removed(key: DocumentKey): Promise<void> {
    return this.#pruneOrWarn(key)
  }

  /**
   * Removes unwanted checkpoints and all versions of deleted incarnations. The head is read after the saved versions,
   * so a version whose incarnation differs from the head's must be obsolete. If the document is missing, nothing is
   * removed, as an import may be about to add it.
   */
  async prune(key: DocumentKey): Promise<void> {
    const { store, slots } = this.#options
    const shelf = await slots.read(key)
    const heads = [...shelf.used.map(({ head }) => head), ...shelf.free]
    const owner = heads.length === 0 ? undefined : await store.head(key)
    if (owner === undefined) return
    for (const head of heads) {
      if (owner.deleted || head.incarnation !== owner.incarnation) await slots.end(key, head)
      else if (shelf.free.includes(head) && !isClear(head)) await slots.clear(key, head)
    }
    if (owner.deleted) return
    const numbered = await renumber(this.#options, owner)
    await thinStored(this.#options, owner, slotsOf(numbered, owner).filter(isUnnamed))
  }

  async #pruneOrWarn(key: DocumentKey): Promise<void> {
    try {
      await this.writing(key, () => this.prune(key))
    } catch (cause) {
      this.#options.onWarning?.(`old versions of ${labelOf(key)} could not be removed; will retry later`, cause)
    }
  }

  /** Prunes every document with saved versions, including those deleted by older releases or just before a crash. */
  sweep(): Promise<void> {
    this.#sweeping ??= this.#sweep()
      .catch((cause: unknown) => this.#options.onWarning?.('the search for old versions failed', cause))
      .finally(() => {
        this.#sweeping = undefined
      })
    return this.#sweeping
  }

  async #sweep(): Promise<void> {
    const { store, expiry } = this.#options
    await expiry?.run(() => this.#isClosed)
    for await (const tenant of companionTenants(store)) {
      for await (const owner of ownersIn(store, tenant)) {
        if (this.#isClosed) return
        await this.#pruneOrWarn(owner)
        await yieldToEventLoop()
      }
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#sweeping
    await this.#mutex.idle()
  }
}

const authorsOf = ({ kept }: Slot) => ('name' in kept ? [kept.namedBy] : kept.authors)

/** Yields the documents whose saved versions are stored in the given hidden companion tenant. */
async function* ownersIn(store: Store, tenant: string, onDamaged?: OnDamaged): AsyncGenerator<DocumentKey> {
  let last: string | undefined
  for await (const head of readHeads(store, { tenant }, undefined, onDamaged)) {
    const owner = ownerOf(head.key)
    if (head.deleted || owner.id === last) continue
    last = owner.id
    yield owner
  }
}

/** Yields the hidden tenants that store saved versions. They sort before all others, so the scan can stop early. */
async function* companionTenants(store: Store): AsyncGenerator<string> {
  for await (const { items } of pages({ limit: TENANTS_PAGE }, (next) => store.tenants(next))) {
    yield* items.filter(isCompanionTenant)
    if (!items.every(isCompanionTenant)) return
  }
}
