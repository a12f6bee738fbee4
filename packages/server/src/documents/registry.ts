/**
 * The one list of documents that this server has in use: in memory, followed by clients, or both. Documents in memory follow every commit. They are
 * dropped when a commit fails, when they are idle, and when others need the memory.
 */

import type { DocumentHead, DocumentKey, DocumentType, StoredSnapshot } from '@joinery/sync'
import { shortenLog } from '../compaction/shorten-log.ts'
import { documentAttributes } from './attributes.ts'
import type { ServiceContext } from './context.ts'
import { labelOf, nameOf, prefixOf } from './document-name.ts'
import { LiveDocument, type LiveDocumentOptions } from './live-document.ts'
import type { DocumentLoader, FoundDocument, LoadedDocument } from './loaded-document.ts'
import { RecentlyUsed } from './recently-used.ts'

export interface RegistryOptions extends ServiceContext {
  readonly loader: DocumentLoader
  /** What all live documents share. */
  readonly live: Omit<LiveDocumentOptions, 'key' | 'handle' | 'head' | 'find' | 'onIdle'>
}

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

  /** Documents in memory. */
  get loaded(): number {
    return this.#loaded.size
  }

  /** Approximate size of the documents in memory. */
  get loadedBytes(): number {
    return this.#loaded.bytes
  }

  /** The same by type of document. */
  bytesByType(): ReadonlyMap<DocumentType, number> {
    const bytes = new Map<DocumentType, number>()
    for (const loaded of this.#loaded.values()) {
      const { type } = documentAttributes(loaded.head)
      bytes.set(type, (bytes.get(type) ?? 0) + loaded.bytes)
    }
    return bytes
  }

  /** Documents that clients follow. */
  get followed(): number {
    return this.#live.size
  }

  /** Changes that wait to be stored. */
  get waiting(): number {
    return [...this.#live.values()].reduce((sum, { waiting }) => sum + waiting, 0)
  }

  /** Resolves when all inboxes have stored their batches. They hold no lock between two commits. */
  async inboxesSettled(): Promise<void> {
    await Promise.all([...this.#live.values()].map((document) => document.settled()))
  }

  /** All documents in use, in memory or followed by clients. */
  keys(): DocumentKey[] {
    const loaded = this.#loaded.values().map(({ head }) => head.key)
    const others = [...this.#live.values()].filter(({ key }) => this.peek(key) === undefined)
    return [...loaded, ...others.map(({ key }) => key)]
  }

  /** The rules of a tenant have changed. */
  reviewAccess(tenant: string): void {
    for (const { key, access } of this.#live.values()) if (key.tenant === tenant) access.review()
  }

  /** Resolves when no write to a document of the tenant is in progress that had begun before. */
  settled(tenant: string): Promise<void> {
    const prefix = prefixOf(tenant)
    // Also of documents that are being created, which are not in memory yet.
    return this.#options.mutex.settled((name) => name.startsWith(prefix))
  }

  /** Runs a task while it holds the lock of a document. All methods below expect the caller to hold it. */
  locked<A>(key: DocumentKey, task: () => Promise<A>): Promise<A> {
    return this.#options.mutex.run(nameOf(key), task)
  }

  /** The document; undefined if it never existed. */
  async load(key: DocumentKey): Promise<LoadedDocument | undefined> {
    const used = this.#loaded.get(nameOf(key))
    if (used !== undefined) return used
    const loaded = await this.#options.loader.load(key)
    this.isSetBack(key, loaded?.head)
    if (loaded !== undefined) this.keep(loaded)
    return loaded
  }

  /** Finds a document without loading it. */
  async find(key: DocumentKey): Promise<FoundDocument | undefined> {
    const loaded = this.#loaded.get(nameOf(key))
    const head = loaded?.head ?? (await this.#options.store.head(key))
    if (loaded === undefined) this.isSetBack(key, head)
    const isBehind = async (): Promise<boolean> => loaded !== undefined && this.isOutdated(key, loaded)
    return head && { head, opened: loaded, load: () => this.load(key), isBehind }
  }

  /** The document if it is in memory. This does not count as use. */
  peek(key: DocumentKey): LoadedDocument | undefined {
    return this.#loaded.peek(nameOf(key))
  }

  /** The live part of a document, if clients follow it. */
  live(key: DocumentKey): LiveDocument | undefined {
    return this.#live.get(nameOf(key))
  }

  /** Follows a document, which need not exist yet. The caller releases it when done. */
  follow(key: DocumentKey, head: DocumentHead | undefined): LiveDocument {
    const live = this.host(key, head)
    this.#options.peers?.followed(live)
    return live
  }

  /** The same for changes that come from another server. */
  host(key: DocumentKey, head: DocumentHead | undefined): LiveDocument {
    const live = this.live(key) ?? this.#makeLive(key, head)
    if (head !== undefined) live.jumpToNext(head)
    live.retain()
    return live
  }

  /** Names a document or list in frames. */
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

  /** Keeps the new state of a document in memory, and drops the least recently used documents until all fit. */
  keep(loaded: LoadedDocument): void {
    this.#loaded.set(nameOf(loaded.head.key), loaded, loaded.bytes)
  }

  /** The same for a document that another server has changed: if it is not used here, it leaves memory all the same. */
  renew(loaded: LoadedDocument): void {
    this.#loaded.replace(nameOf(loaded.head.key), loaded, loaded.bytes)
  }

  /** Drops a document from memory, for instance because its state is ahead of the store. The next use loads it again. */
  drop(key: DocumentKey): void {
    this.#loaded.delete(nameOf(key))
  }

  /** Drops idle documents from memory. */
  sweep(): void {
    this.#loaded.sweep()
  }

  /**
   * Whether another server has written to a document since it was loaded; it is dropped from memory then. A commit finds this out by itself. An answer
   * for which nothing is stored, or a refusal, has to ask.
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
   * Whether the store has an earlier version of a document than this server has seen, as after a failover to a replica
   * that was behind. All that is kept of the document is dropped then. @param head as it was just read.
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
    const advice = new Error('the store was set back: stop all servers, run joinery mark-restored, and start them')
    shared.onWarning?.(`${labelOf(key)} went back from version ${seen} to ${version}`, advice)
    return true
  }

  /** The store may have been set back unnoticed. */
  renewActor(): void {
    this.#options.loader.actors.renew()
  }

  /** Has the document loaded under the actor that holds this server's rights in bounded counters. */
  useStoredActor(key: DocumentKey): void {
    this.#options.loader.actors.useStored(key)
    this.drop(key)
  }

  /** Takes note of a new snapshot in the store, and frees what it replaces. */
  compacted(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): void {
    const { version, incarnation } = snapshot
    const loaded = this.peek(key)
    if (loaded?.doc === undefined || loaded.head.incarnation !== incarnation) return
    const { doc } = loaded
    const head = { ...loaded.head, snapshotVersion: version, compactedVersion: keepAfter }
    this.keep(shortenLog({ ...loaded, head, doc }, snapshot))
  }
}
