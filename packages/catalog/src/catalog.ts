/** A catalog shards its entries over 256 replicated documents, indexes them for queries, and exchanges deltas. */
import type { ChangeHeader, Doc, SchemaDoc } from '@joinery/core'
import { type JoineryNode, type NodeOptions, type NodeStatus, type StopOptions, startNode } from '@joinery/node'
import type { MemoryPressure } from '@joinery/sync'
import type { ReplicationLimits } from '@joinery/sync/replication'
import { type Applied, DeltaApplier } from './deltas/apply.ts'
import { type Clearing, Consumers } from './deltas/consumers.ts'
import { changeName } from './deltas/describe.ts'
import { type DeltaPage, readFeed, type ShardDocument } from './deltas/feed.ts'
import { editDocument } from './edit.ts'
import { CatalogError } from './errors.ts'
import { IndexValues } from './index/index-values.ts'
import { type CatalogLimits, catalogLimits } from './limits.ts'
import { checkField, checkId, checkMetadata, requireEntry } from './model/checks.ts'
import { type ConflictPage, Conflicts } from './model/conflicts.ts'
import { type Explanation, explainEntry, type LastWrite, lastWriteOf } from './model/explain.ts'
import type { EntryKey, Kind } from './model/kinds.ts'
import { documentOf, shardOf, shards } from './model/shards.ts'
import { addEntry, removeEntry, updateEntry } from './model/writes.ts'
import { Combiner } from './query/combiner.ts'
import { type QueryItem, type QueryPage, type QueryRequest, runQuery } from './query/query.ts'
import { type Entry, Table } from './query/table.ts'
import { ShardDocuments } from './shard-documents.ts'

/** Options of a catalog and of the node that replicates it. */
export interface CatalogOptions extends Omit<NodeOptions, 'placement'> {
  /** The metadata fields to index. Default: `indexedByDefault`. */
  readonly indexed?: readonly string[]
  /** Overrides individual limits. The others keep their defaults. */
  readonly catalog?: Partial<CatalogLimits>
  /**
   * Resolve as soon as queries can be served, and load documents on demand. `explain`, `lastWrite`, `conflicts` and
   * `deltas` throw `OVERLOADED` until `catalogLoaded` resolves. Default: false.
   */
  readonly early?: boolean
}

/** The metadata fields that are indexed unless `CatalogOptions.indexed` is set. */
export const indexedByDefault: readonly string[] = ['status', 'name', 'size', 'created_at', 'updated_at', 'vm', 'pool']

/** The result of a write. */
export interface Written extends EntryKey {
  /** The name that identifies this change in the `change` field of a delta. */
  readonly change: string
  /** Whether the entry is new. */
  readonly created: boolean
}

/** Entries that have changed. */
export interface CatalogNews {
  /** The kind and id of each changed entry. */
  readonly entries: readonly EntryKey[]
  /** `local` if this node made the change, `remote` if it was received. */
  readonly origin: 'local' | 'remote'
}

/** Counts and replication state, as returned by `Catalog.status`. */
export interface CatalogStatus {
  /** The number of entries of each kind. */
  readonly entries: Readonly<Record<Kind, number>>
  /** The number of consumers whose position in the delta feed is tracked. */
  readonly consumers: number
  /** The number of deltas received since startup, by outcome. */
  readonly deltas: Readonly<Record<'applied' | 'stale' | 'waiting' | 'refused', number>>
  /** The status of the underlying node. */
  readonly node: NodeStatus
}

/** Selects one page of a listing. */
interface PageOptions {
  /** The maximum number of results on the page. */
  readonly limit?: number
  /** The `cursor` of the previous page. */
  readonly cursor?: string | undefined
}

/** A searchable catalog of snapshots and images that is replicated, and writable, on every node. */
export interface Catalog {
  /** The node that replicates the catalog. Use it to join peers. */
  readonly node: JoineryNode
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: CatalogLimits
  /**
   * Adds an entry, or updates the metadata of an existing one. Resolves when the change is durable. Throws
   * `ID_INVALID`, `CATALOG_METADATA_INVALID`.
   */
  add(entry: EntryKey, metadata?: unknown): Promise<Written>
  /** Writes fields of an existing entry. Throws the same errors as `add`, and `CATALOG_NOT_FOUND`. */
  update(entry: EntryKey, metadata: unknown): Promise<Written>
  /** Removes an entry. Concurrent updates from other nodes survive. Throws `CATALOG_NOT_FOUND`. */
  remove(entry: EntryKey): Promise<Written>
  /** Returns an entry with its metadata, or undefined if it does not exist. */
  get(entry: EntryKey): QueryItem | undefined
  /** Returns the winning and losing writes for each field. Throws `CATALOG_NOT_FOUND`. */
  explain(entry: EntryKey): Explanation
  /** Returns the time and node of the entry's latest write. Throws `CATALOG_NOT_FOUND`. */
  lastWrite(entry: EntryKey): LastWrite
  /** Lists entries with concurrent writes that no later write has replaced. Throws `CATALOG_CURSOR_INVALID`. */
  conflicts(options?: PageOptions): ConflictPage
  /** Returns one page of matching entries. Throws `CATALOG_QUERY_INVALID`, `CATALOG_CURSOR_INVALID`. */
  query(request: QueryRequest): QueryPage
  /** Returns deltas that a consumer has not acknowledged. Throws `CATALOG_CURSOR_INVALID`. */
  deltas(consumer: string, options?: PageOptions): DeltaPage
  /** Applies deltas from other nodes, after validating the whole batch. Throws `CATALOG_DELTA_*`. */
  apply(deltas: readonly unknown[]): Promise<Applied>
  /** Acknowledges deltas and returns the number of changes in them. Throws `CATALOG_VERSION_UNKNOWN`. */
  clear(consumer: string, clearing: Clearing): Promise<number>
  /** Calls the listener after each change. Returns an unsubscribe function. Listeners must not throw. */
  subscribe(listener: (news: CatalogNews) => void): () => void
  /** Returns current counts and the node's replication state. */
  status(): CatalogStatus
  /** Returns the version hash of each non-empty shard. Equal hashes mean equal content. */
  versions(): Readonly<Record<string, string>>
  /** Stops the catalog and its node. The store stays open. */
  stop(options?: StopOptions): Promise<void>
}

/** Maximum number of loaded documents: enough for all shards, with room for the node's other documents. */
const DOCUMENTS_LOADED_MAX = 2 * shards.length

export const documentsOf: WeakMap<Catalog, ShardDocuments> = new WeakMap()

/** Loads the documents of the given entries (default: all). Needed only with `early` or `memoryPressure`. */
export async function catalogLoaded(catalog: Catalog, entries?: readonly EntryKey[]): Promise<void> {
  await documentsOf.get(catalog)?.load(entries && new Set(entries.map(shardOf)))
}

/** Loads only the documents that `conflicts` needs: those that contain concurrent writes. */
export async function conflictsLoaded(catalog: Catalog): Promise<void> {
  await documentsOf.get(catalog)?.loadContested()
}

/** Starts the node and loads all entries. Throws the same errors as `startNode`. */
export async function startCatalog(options: CatalogOptions): Promise<Catalog> {
  const { indexed = indexedByDefault, catalog, replication, early = false, memoryPressure: pressure, ...rest } = options
  const limits = { ...catalogLimits, ...catalog }
  checkIndexed(indexed, limits)
  const table = new Table({ limits, indexed })
  const consumers = await Consumers.open({ store: options.store, randomBytes: options.randomBytes, limits })
  const loaded: Partial<ReplicationLimits> = { documentsLoadedMax: DOCUMENTS_LOADED_MAX, ...replication }
  let documents: ShardDocuments | undefined
  const memoryPressure: MemoryPressure | undefined = pressure && {
    subscribe: (evict) => pressure.subscribe((fraction) => documents?.evict(() => evict(fraction))),
  }
  const node = await startNode({
    ...rest,
    replication: loaded,
    placement: false,
    ...(memoryPressure && { memoryPressure }),
  })
  try {
    const running = new RunningCatalog({ ...options, node, table, consumers, limits })
    documents = documentsOf.get(running)
    await running.start()
    if (!early) await catalogLoaded(running)
    return running
  } catch (error) {
    await node.stop()
    throw error
  }
}

function checkIndexed(indexed: readonly string[], limits: CatalogLimits): void {
  if (indexed.length > limits.indexesMax) {
    throw new CatalogError('CATALOG_QUERY_INVALID', `a catalog can have at most ${limits.indexesMax} indexes`)
  }
  for (const field of indexed) checkField(field, limits)
}

interface RunningOptions extends Pick<NodeOptions, 'store' | 'scheduler' | 'wallMs'> {
  readonly node: JoineryNode
  readonly table: Table
  readonly consumers: Consumers
  readonly limits: CatalogLimits
}

class RunningCatalog implements Catalog {
  readonly node: JoineryNode
  readonly limits: CatalogLimits
  readonly #table: Table
  readonly #consumers: Consumers
  readonly #documents: ShardDocuments
  readonly #applier: DeltaApplier
  readonly #conflicts: Conflicts
  readonly #combiners: readonly Combiner[]
  readonly #listeners = new Set<(news: CatalogNews) => void>()

  constructor({ node, table, consumers, limits, store, scheduler, wallMs }: RunningOptions) {
    this.node = node
    this.limits = limits
    this.#table = table
    this.#combiners = Object.values(table.ofKind).map((entries) => new Combiner(entries, scheduler))
    this.#consumers = consumers
    const values = new IndexValues(store, limits)
    this.#documents = new ShardDocuments({ node, table, values, scheduler }, (entries, origin) => {
      for (const listener of this.#listeners) listener({ entries, origin })
    })
    documentsOf.set(this, this.#documents)
    this.#conflicts = new Conflicts((shard) => this.#documents.getContested(shard))
    this.#applier = new DeltaApplier({ node, documents: this.#documents, limits, wallMs })
  }

  async start(): Promise<void> {
    await this.#documents.start()
    this.#table.build()
  }

  async add(entry: EntryKey, given: unknown = {}): Promise<Written> {
    checkId(entry.id, this.limits)
    const metadata = checkMetadata(given, this.limits)
    const created = this.#table.get(entry) === undefined
    return await this.#write(entry, created, (doc) => addEntry(doc, entry, metadata))
  }

  async update(entry: EntryKey, given: unknown): Promise<Written> {
    checkId(entry.id, this.limits)
    const metadata = checkMetadata(given, this.limits)
    this.#require(entry)
    return await this.#write(entry, false, (doc) => {
      this.#require(entry)
      updateEntry(doc, entry, metadata)
    })
  }

  async remove(entry: EntryKey): Promise<Written> {
    checkId(entry.id, this.limits)
    this.#require(entry)
    return await this.#write(entry, false, (doc) => removeEntry(doc, entry, Object.keys(this.#require(entry).metadata)))
  }

  async #write(entry: EntryKey, created: boolean, write: (doc: Doc) => void): Promise<Written> {
    const shard = shardOf(entry)
    const headers = await editDocument(this.node, documentOf(shard), write)
    const header = headers.at(-1) as ChangeHeader
    this.#documents.setDurable(shard, header.first + header.length - 1)
    return { ...entry, change: changeName(shard, header), created }
  }

  #require(entry: EntryKey): Entry {
    return requireEntry(entry, this.#table.get(entry))
  }

  get(entry: EntryKey): QueryItem | undefined {
    const found = this.#table.get(entry)
    return found && { ...entry, metadata: found.metadata }
  }

  explain(entry: EntryKey): Explanation {
    return explainEntry(this.#docOf(entry), entry, Object.keys(this.#require(entry).metadata))
  }

  lastWrite(entry: EntryKey): LastWrite {
    return lastWriteOf(this.#docOf(entry), entry, Object.keys(this.#require(entry).metadata)) as LastWrite
  }

  #docOf(entry: EntryKey): SchemaDoc {
    this.#require(entry)
    return (this.#documents.get(shardOf(entry)) as ShardDocument).doc
  }

  conflicts({ limit, cursor }: PageOptions = {}): ConflictPage {
    const { queryLimitDefault, queryLimitMax } = this.limits
    return this.#conflicts.read({ limit: Math.min(limit ?? queryLimitDefault, queryLimitMax), cursor })
  }

  query(request: QueryRequest): QueryPage {
    for (const combiner of this.#combiners) combiner.queried()
    return runQuery(this.#table, request, this.limits)
  }

  deltas(name: string, { limit, cursor }: PageOptions = {}): DeltaPage {
    const { deltasPageDefault, deltasPageMax, deltasPageBytesMax, deltasPostMax } = this.limits
    return readFeed(this.#consumers.obtain(name), {
      document: (shard) => this.#documents.get(shard),
      limit: Math.min(limit ?? deltasPageDefault, deltasPageMax),
      changeDeltasMax: deltasPostMax,
      bytesMax: deltasPageBytesMax,
      cursor,
    })
  }

  async apply(deltas: readonly unknown[]): Promise<Applied> {
    return await this.#documents.using(shards, () => this.#applier.apply(deltas))
  }

  async clear(consumer: string, clearing: Clearing): Promise<number> {
    return await this.#consumers.clear(consumer, clearing)
  }

  subscribe(listener: (news: CatalogNews) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  status(): CatalogStatus {
    const entries = { snapshots: this.#table.count('snapshots'), images: this.#table.count('images') }
    return { entries, consumers: this.#consumers.count, deltas: { ...this.#applier.counts }, node: this.node.status() }
  }

  versions(): Readonly<Record<string, string>> {
    return this.#documents.versions()
  }

  async stop(options?: StopOptions): Promise<void> {
    for (const combiner of this.#combiners) combiner.stop()
    await this.#documents.stop()
    await this.node.stop(options)
    this.#listeners.clear()
  }
}
