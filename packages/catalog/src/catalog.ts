/** A catalog shards its entries over 256 replicated documents, indexes them for queries, and exchanges deltas. */
import type { ChangeHeader, Doc, SchemaDoc } from '@joinery/core'
import { type EditOptions, type JoineryNode, type NodeOptions, type StopOptions, startNode } from '@joinery/node'
import { Gatherer, Rescues, storedDocuments } from '@joinery/node/internal'
import type { MemoryPressure } from '@joinery/sync'
import type { ReplicationLimits } from '@joinery/sync/replication'
import { type Applied, DeltaApplier } from './deltas/apply.ts'
import { type Clearing, Consumers } from './deltas/consumers.ts'
import { type DeltaPage, readFeed, type ShardDocument } from './deltas/feed.ts'
import { editDocument } from './edit.ts'
import { CatalogError } from './errors.ts'
import { operationsOf } from './gathering/operations.ts'
import { IndexValues } from './index/index-values.ts'
import { catalogLoaded, internals } from './internals.ts'
import { type CatalogLimits, catalogLimits } from './limits.ts'
import { catalogErrorOf } from './map-errors.ts'
import { checkField, requireEntry } from './model/checks.ts'
import { type ConflictPage, Conflicts } from './model/conflicts.ts'
import { type Explanation, explainEntry, type LastWrite, lastWriteOf } from './model/explain.ts'
import type { EntryKey } from './model/kinds.ts'
import { documentOf, documents, type Shard, shardOf, shards } from './model/shards.ts'
import { Combiner } from './query/combiner.ts'
import { type QueryItem, type QueryPage, type QueryRequest, runQuery } from './query/query.ts'
import { Table } from './query/table.ts'
import { prepareQueries } from './query/warm-up.ts'
import { ShardDocuments } from './shard-documents.ts'
import { restoreEntry, type Survivor } from './survivors.ts'
import type {
  Catalog,
  CatalogNews,
  CatalogOptions,
  CatalogStatus,
  EntryWrite,
  PageOptions,
  WriteOptions,
  WriteOutcome,
  Written,
} from './types.ts'
import { type WriteTarget, writeBatch, writeOne } from './writer.ts'

/** The metadata fields that are indexed unless `CatalogOptions.indexed` is set. */
export const indexedByDefault: readonly string[] = ['status', 'name', 'size', 'created_at', 'updated_at', 'vm', 'pool']

/** Maximum number of loaded documents: enough for all shards, with room for the node's other documents. */
const DOCUMENTS_LOADED_MAX = 2 * shards.length

/** Starts the node and loads all entries. Throws the same errors as `startNode`. */
export async function startCatalog(options: CatalogOptions): Promise<Catalog> {
  const {
    indexed = indexedByDefault,
    catalog,
    replication,
    early = false,
    warmUp = false,
    memoryPressure: pressure,
    ...rest
  } = options
  const limits = { ...catalogLimits, ...catalog }
  checkIndexed(indexed, limits)
  const table = new Table({ limits, indexed })
  const consumers = await Consumers.open({ store: options.store, randomBytes: options.randomBytes, limits })
  const loaded: Partial<ReplicationLimits> = { documentsLoadedMax: DOCUMENTS_LOADED_MAX, ...replication }
  let evictable: ShardDocuments | undefined
  const memoryPressure: MemoryPressure | undefined = pressure && {
    subscribe: (evict) => pressure.subscribe((fraction) => evictable?.evict(() => evict(fraction))),
  }
  const node = await startNode({
    ...rest,
    replication: loaded,
    ...(memoryPressure && { memoryPressure }),
  })
  try {
    const running = new RunningCatalog({ ...options, node, table, consumers, limits })
    evictable = internals.get(running)?.documents
    await running.load()
    if (warmUp) await prepareQueries(table, limits, options.scheduler)
    operationsOf(running).gatherer.open()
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
  readonly #gatherer: Gatherer
  readonly #rescues: Rescues
  readonly #target: WriteTarget
  readonly #listeners = new Set<(news: CatalogNews) => void>()

  constructor({ node, table, consumers, limits, store, scheduler, wallMs }: RunningOptions) {
    this.node = node
    this.limits = limits
    this.#rescues = new Rescues(node)
    this.#target = { limits, get: (entry) => this.get(entry), edit: (...change) => this.#edit(...change) }
    this.#table = table
    const combiners = Object.values(table.ofKind).map((entries) => new Combiner(entries, scheduler))
    this.#combiners = combiners
    this.#consumers = consumers
    const values = new IndexValues(store, limits)
    const gatherer = new Gatherer(node, {
      documents: new Set(documents),
      isStale: (document) => this.#documents.isStale(document),
      errorOf: catalogErrorOf,
      erase: (document) => values.remove(document),
    })
    this.#gatherer = gatherer
    const stored = storedDocuments(node)
    const isHeld = (shard: Shard): boolean => gatherer.holds(documentOf(shard))
    const restore = (survivors: readonly Survivor[]): void => {
      for (const each of survivors)
        this.#rescues.start(() => this.#edit(shardOf(each), (doc) => restoreEntry(doc, each)))
    }
    const parts = { node, stored, isHeld, table, values, scheduler, restore }
    this.#documents = new ShardDocuments(parts, (entries, origin) => {
      for (const listener of this.#listeners) listener({ entries, origin })
    })
    this.#conflicts = new Conflicts((shard) => this.#documents.getContested(shard))
    internals.set(this, { documents: this.#documents, table, combiners, conflicts: this.#conflicts, gatherer })
    this.#applier = new DeltaApplier({ node, documents: this.#documents, limits, wallMs })
  }

  async load(): Promise<void> {
    await this.#documents.start()
    this.#table.build()
  }

  add({ kind, id }: EntryKey, metadata?: unknown, options?: WriteOptions): Promise<Written> {
    return this.#write({ op: 'add', kind, id, metadata }, options)
  }

  update({ kind, id }: EntryKey, metadata: unknown, options?: WriteOptions): Promise<Written> {
    return this.#write({ op: 'update', kind, id, metadata }, options)
  }

  remove({ kind, id }: EntryKey, options?: WriteOptions): Promise<Written> {
    return this.#write({ op: 'remove', kind, id }, options)
  }

  #write(write: EntryWrite, { ifMatch, ifNoneMatch, ...options }: WriteOptions = {}): Promise<Written> {
    return writeOne(this.#target, { ...write, ifMatch, ifNoneMatch }, options)
  }

  batch(writes: readonly EntryWrite[], options?: EditOptions): Promise<WriteOutcome[]> {
    return writeBatch(this.#target, writes, options)
  }

  /** Resolves to the header of the durable change, or undefined if nothing was written. */
  async #edit(shard: Shard, write: (doc: Doc) => void, options?: EditOptions): Promise<ChangeHeader | undefined> {
    const header = (await editDocument(this.node, documentOf(shard), write, options)).at(-1)
    if (header) this.#documents.setDurable(shard, header.first + header.length - 1)
    return header
  }

  #require(entry: EntryKey): QueryItem {
    return requireEntry(entry, this.get(entry))
  }

  get(entry: EntryKey): QueryItem | undefined {
    if (this.#gatherer.isSharded) this.#gatherer.requireHeld([documentOf(shardOf(entry))])
    const found = this.#table.get(entry)
    return found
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
    this.#gatherer.requireHeld()
    return this.#conflicts.read({ limit: Math.min(limit ?? queryLimitDefault, queryLimitMax), cursor })
  }

  query(request: QueryRequest): QueryPage {
    this.#gatherer.requireHeld()
    for (const combiner of this.#combiners) combiner.queried()
    return runQuery(this.#table, request, this.limits)
  }

  deltas(name: string, { limit, cursor }: PageOptions = {}): DeltaPage {
    const { deltasPageDefault, deltasPageMax, deltasPageBytesMax, deltasPostMax } = this.limits
    this.#gatherer.requireHeld()
    return readFeed(this.#consumers.obtain(name), {
      document: (shard) => this.#documents.get(shard),
      limit: Math.min(limit ?? deltasPageDefault, deltasPageMax),
      changeDeltasMax: deltasPostMax,
      bytesMax: deltasPageBytesMax,
      cursor,
    })
  }

  async apply(deltas: readonly unknown[]): Promise<Applied> {
    this.#gatherer.requireHeld()
    const applied = await this.#documents.using(shards, () => this.#applier.apply(deltas))
    await this.#rescues.settled()
    return applied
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
    operationsOf(this).follower.stop()
    await this.#rescues.stop()
    await this.#documents.stop()
    await this.node.stop(options)
    this.#listeners.clear()
  }
}
