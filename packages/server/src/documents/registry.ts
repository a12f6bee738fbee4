/**
 * Tracks all documents that this server has cached in memory or that have subscribers. Cached documents are updated on
 * every commit, and evicted when a commit fails, when they are idle or when the cache is full.
 */

import type { DocumentHead, DocumentKey, DocumentType, StoredSnapshot } from '@joinery/sync'
import { dropLongLog, shortenLog } from '../compaction/shorten-log.ts'
import { documentAttributes } from './attributes.ts'
import type { ServiceContext } from './context.ts'
import { labelOf, nameOf, prefixOf } from './document-name.ts'
import { LiveDocument, type LiveDocumentOptions } from './live-document.ts'
import {
  cachedWeight,
  type DocumentLoader,
  type ExistingDocument,
  type FoundDocument,
  type LoadedDocument,
} from './loaded-document.ts'
import { RecentlyUsed } from './recently-used.ts'

export interface RegistryOptions extends ServiceContext {
  readonly loader: DocumentLoader
  readonly live: Omit<LiveDocumentOptions, 'key' | 'handle' | 'head' | 'find' | 'onIdle'>
}

/** When the cache exceeds this fraction of `residentBytesMax`, documents drop their in-memory logs. */
const NEARLY_FULL = 0.75

export class DocumentRegistry {
  readonly #options: RegistryOptions
  readonly #loaded: RecentlyUsed<LoadedDocument>
  readonly #live = new Map<string, LiveDocument>()
  #handles = 0

  constructor(options: RegistryOptions) {
    const { residentBytesMax, residentDocumentsMax, residentIdleMsMax } = options.limits
    this.#options = options
    this.#loaded = new RecentlyUsed({
      bytesMax: residentBytesMax,
      countMax: residentDocumentsMax,
      idleMsMax: residentIdleMsMax,
      nowMs: options.nowMs,
    })
  }

  /** The number of documents in memory. */
  get loaded(): number {
    return this.#loaded.size
  }

  /** The weight of the documents in memory. */
  get loadedBytes(): number {
    return this.#loaded.bytes
  }

  /** Returns `loadedBytes` broken down by document type. */
  bytesByType(): ReadonlyMap<DocumentType, number> {
    const bytes = new Map<DocumentType, number>()
    for (const loaded of this.#loaded.values()) {
      const { type } = documentAttributes(loaded.head)
      bytes.set(type, (bytes.get(type) ?? 0) + cachedWeight(loaded))
    }
    return bytes
  }

  /** The number of documents with subscribers. */
  get followed(): number {
    return this.#live.size
  }

  /** The number of changes waiting to be stored. */
  get waiting(): number {
    return [...this.#live.values()].reduce((sum, { waiting }) => sum + waiting, 0)
  }

  /** Resolves when all queued batches are stored. Awaiting the locks is not enough: they are free between commits. */
  async inboxesSettled(): Promise<void> {
    await Promise.all([...this.#live.values()].map((document) => document.settled()))
  }

  /** Returns the keys of all documents that are in memory or have subscribers. */
  keys(): DocumentKey[] {
    const loaded = this.#loaded.values().map(({ head }) => head.key)
    const others = [...this.#live.values()].filter(({ key }) => this.peek(key) === undefined)
    return [...loaded, ...others.map(({ key }) => key)]
  }

  /** Rechecks subscribers' access after a tenant's rules have changed. */
  reviewAccess(tenant: string): void {
    for (const { key, access } of this.#live.values()) if (key.tenant === tenant) access.review()
  }

  /** Resolves when all writes to a tenant's documents that started before this call have finished. */
  settled(tenant: string): Promise<void> {
    const prefix = prefixOf(tenant)
    // Waiting on the locks also covers documents that are being created and are not in memory yet.
    return this.#options.mutex.settled((name) => name.startsWith(prefix))
  }

  /** Runs a task under a document's lock. All methods below expect the caller to hold that lock. */
  locked<A>(key: DocumentKey, task: () => Promise<A>): Promise<A> {
    return this.#options.mutex.run(nameOf(key), task)
  }

  /** Returns a document from the cache or the store, or undefined if it never existed. */
  async load(key: DocumentKey): Promise<LoadedDocument | undefined> {
    const used = this.use(key)
    if (used !== undefined) return used
    const loaded = await this.#options.loader.load(key)
    this.isSetBack(key, loaded?.head)
    if (loaded !== undefined) this.keep(loaded)
    return loaded
  }

  /** With a load guard, evicts documents to make room for a new copy of one. Needs no lock. */
  makeRoomFor(key: DocumentKey): Promise<void> | undefined {
    return this.#options.hooks.loadGuard?.bytesToLoad(key).then((bytes) => this.#loaded.makeRoom(bytes))
  }

  /** Finds a document without loading it. */
  async find(key: DocumentKey): Promise<FoundDocument | undefined> {
    const loaded = this.#loaded.get(nameOf(key))
    const head = loaded?.head ?? (await this.#options.store.head(key))
    if (loaded === undefined) this.isSetBack(key, head)
    const isBehind = async (): Promise<boolean> => loaded !== undefined && this.isOutdated(key, loaded)
    return head && { head, opened: loaded, load: () => this.load(key), isBehind }
  }

  /** Returns a cached document, and marks it as used. */
  use(key: DocumentKey): LoadedDocument | undefined {
    return this.#loaded.get(nameOf(key))
  }

  /** Returns a cached document without marking it as used. */
  peek(key: DocumentKey): LoadedDocument | undefined {
    return this.#loaded.peek(nameOf(key))
  }

  /** Returns the `LiveDocument` for a key, if the document has subscribers. */
  live(key: DocumentKey): LiveDocument | undefined {
    return this.#live.get(nameOf(key))
  }

  /** Subscribes to a document, which need not exist yet. The caller must release it when done. */
  follow(key: DocumentKey, head: DocumentHead | undefined): LiveDocument {
    const live = this.host(key, head)
    this.#options.peers?.followed(live)
    return live
  }

  /** Like `follow`, but without notifying peers. Used for changes forwarded by another server. */
  host(key: DocumentKey, head: DocumentHead | undefined): LiveDocument {
    const live = this.live(key) ?? this.#makeLive(key, head)
    if (head !== undefined) live.jumpToNext(head)
    live.retain()
    return live
  }

  /** Allocates a handle that identifies a document or list in protocol frames. */
  newHandle(): number {
    this.#handles += 1
    return this.#handles
  }

  #makeLive(key: DocumentKey, head: DocumentHead | undefined): LiveDocument {
    const name = nameOf(key)
    const { peers } = this.#options
    const live = new LiveDocument({
      key,
      ...this.#options.live,
      peers,
      handle: this.newHandle(),
      head,
      find: (task) => this.locked(key, async () => task(await this.find(key))),
      onIdle: (idle) => {
        peers?.idle(idle)
        if (this.#live.get(name) === idle) this.#live.delete(name)
      },
    })
    this.#live.set(name, live)
    return live
  }

  /** Caches a document's new state, and evicts the least recently used documents if the cache is over its limits. */
  keep(loaded: LoadedDocument): void {
    this.#loaded.set(nameOf(loaded.head.key), loaded, cachedWeight(loaded))
  }

  /** Like `keep`, but drops the in-memory log if the cache is nearly full, to avoid a costly eviction and reload. */
  committed(loaded: ExistingDocument): void {
    const isNearlyFull = this.loadedBytes > NEARLY_FULL * this.#options.limits.residentBytesMax
    this.keep(isNearlyFull ? dropLongLog(loaded) : loaded)
  }

  /** Caches a state written by another server without marking it as used, so that it can still expire. */
  renew(loaded: LoadedDocument): void {
    this.#loaded.replace(nameOf(loaded.head.key), loaded, cachedWeight(loaded))
  }

  /** Evicts a document, for example because it has uncommitted changes. The next use reloads it. */
  drop(key: DocumentKey): void {
    this.#loaded.delete(nameOf(key))
  }

  /** Evicts a fraction of the cache, least recently used first. */
  evict(fraction: number): void {
    this.#loaded.evict(fraction)
  }

  /** Drops idle documents from memory. */
  sweep(): void {
    this.#loaded.sweep()
  }

  /**
   * Returns whether another server has written to a document since it was loaded, and if so evicts it. A commit detects
   * this through a conflict, so only refusals and responses that store nothing need this check.
   */
  async isOutdated(key: DocumentKey, loaded: LoadedDocument | undefined): Promise<boolean> {
    const { store } = this.#options
    if (store.watch === undefined) return false
    const head = await store.head(key)
    if ((head?.version ?? 0) === (loaded?.head.version ?? 0)) return false
    if (!this.isSetBack(key, head)) this.drop(key)
    return true
  }

  /**
   * Returns whether the store has an older version of a document than this server has seen, as after a failover to a
   * lagging replica. If so, discards all cached state for the document. `head` must be freshly read.
   */
  isSetBack(key: DocumentKey, head: DocumentHead | undefined): boolean {
    const [loaded, live] = [this.peek(key), this.live(key)]
    const [version, seen] = [head?.version ?? 0, Math.max(loaded?.head.version ?? 0, live?.feed.head ?? 0)]
    if (version >= seen) return false
    const { loader, live: shared } = this.#options
    this.drop(key)
    loader.actors.renew()
    shared.transfers.of(key).forget(loaded?.head.incarnation ?? live?.incarnation ?? '')
    live?.setBack(head)
    const advice = new Error('the store was rolled back, so it gets a new id')
    shared.onWarning?.(`${labelOf(key)} went back from version ${seen} to ${version}`, advice)
    this.#options.hooks.losses?.wentBack()
    return true
  }

  /** Switches to a new server actor, for use when the store may have been rolled back undetected. */
  renewActor(): void {
    this.#options.loader.actors.renew()
  }

  /** Forces the document to be reloaded with the actor that holds this server's share of bounded counters. */
  useStoredActor(key: DocumentKey): void {
    this.#options.loader.actors.useStored(key)
    this.drop(key)
  }

  /** Records a new stored snapshot, and frees the in-memory history that it replaces. */
  compacted(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): void {
    const { version, incarnation } = snapshot
    const loaded = this.peek(key)
    if (loaded?.doc === undefined || loaded.head.incarnation !== incarnation) return
    const { doc } = loaded
    const head = { ...loaded.head, snapshotVersion: version, compactedVersion: keepAfter }
    this.keep(shortenLog({ ...loaded, head, doc }, snapshot))
  }
}
