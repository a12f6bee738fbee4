/**
 * Manages the shard documents, applies their changes to the entry table, and tracks which local changes are durable. A
 * shard with a stored index can serve queries without its document, which is then loaded lazily.
 */
import { isSameJson, type JsonValue, type Patch, type SchemaDoc, type VersionVector } from '@joinery/core'
import { type DocumentEvent, type JoineryNode, NodeError } from '@joinery/node'
import type { StoredDocuments } from '@joinery/node/internal'
import { ReplicationError } from '@joinery/sync/replication'
import type { ShardDocument } from './deltas/feed.ts'
import { CatalogError } from './errors.ts'
import type { IndexedDocument } from './index/index-values.ts'
import { Indexer, type IndexerOptions } from './index/indexer.ts'
import { contestedIn } from './model/conflicts.ts'
import { type EntryKey, isKind, kinds } from './model/kinds.ts'
import { parseRow, type Row } from './model/rows.ts'
import { documentOf, type Shard, shardIn, shards } from './model/shards.ts'
import { entriesOf } from './model/writes.ts'
import type { RowChange, Table } from './query/table.ts'
import { type Survivor, survivorsOf } from './survivors.ts'

type Origin = 'local' | 'remote'

/** Receives the entries that have changed. */
type Listener = (entries: readonly EntryKey[], origin: Origin) => void

interface OpenDocument extends ShardDocument {
  ownDurable: number
}

interface ShardDocumentsOptions extends Omit<IndexerOptions, 'describe'> {
  /** Returns false for a shard for which other nodes answer. */
  readonly isHeld: (shard: Shard) => boolean
  /** Called for each remote change. */
  readonly restore: (survivors: readonly Survivor[]) => void
}

/** Maximum number of shards loaded concurrently. */
const READS_MAX = 8

export class ShardDocuments {
  readonly #node: JoineryNode
  readonly #stored: StoredDocuments
  readonly #isHeld: ShardDocumentsOptions['isHeld']
  readonly #table: Table
  readonly #indexer: Indexer
  readonly #restore: ShardDocumentsOptions['restore']
  readonly #onChange: Listener
  readonly #documents = new Map<Shard, OpenDocument>()
  /** Documents that are not loaded, because they were evicted or the table was filled from their stored index. */
  readonly #unread = new Map<Shard, IndexedDocument>()
  /** Shards whose document is being reloaded, so the table may be out of sync with it. */
  readonly #reading = new Set<Shard>()
  /** The shards that each running task needs in memory. */
  readonly #uses = new Set<ReadonlySet<Shard>>()
  /** Shards that the node evicted while they were in use here. */
  readonly #detached = new Set<Shard>()
  #isStarted = false

  constructor(options: ShardDocumentsOptions, onChange: Listener) {
    this.#node = options.node
    this.#stored = options.stored
    this.#isHeld = options.isHeld
    this.#table = options.table
    this.#indexer = new Indexer({ ...options, describe: (shard) => this.#describe(shard) })
    this.#restore = options.restore
    this.#onChange = onChange
  }

  /** Fills the table from the stored indexes, falling back to the document if an index is missing or stale. */
  async start(): Promise<void> {
    for (const shard of shards) this.#stored.watch(documentOf(shard), (event) => this.#handle(shard, event))
    const unindexed: Shard[] = []
    const stored = shards.filter((shard) => this.#stored.has(documentOf(shard)))
    await severalAtOnce(stored, async (shard) => {
      const indexed = await this.#indexer.open(shard)
      if (indexed === undefined) unindexed.push(shard)
      else if (!this.#documents.has(shard)) this.#unread.set(shard, indexed)
    })
    await this.#readAll(unindexed)
    this.#isStarted = true
  }

  async #readAll(all: readonly Shard[]): Promise<void> {
    await severalAtOnce(all, (shard) => this.#read(shard))
  }

  /** Loads the given shards' documents, unless they are already loaded. */
  async load(wanted: Iterable<Shard> = shards): Promise<void> {
    await this.using(wanted, async () => {})
  }

  /** Loads the given shards' documents, and keeps them until `task` has finished. */
  async using<T>(wanted: Iterable<Shard>, task: () => Promise<T>): Promise<T> {
    const use = new Set(wanted)
    this.#uses.add(use)
    try {
      await this.#readAll([...use].filter((shard) => this.#unread.has(shard) || this.#detached.has(shard)))
      return await task()
    } finally {
      this.#uses.delete(use)
    }
  }

  /** Lets the node evict documents, and drops the references to them. Their entries stay in the table. */
  evict(evictFromNode: () => void): void {
    const uses = [...this.#uses]
    // Deltas are read from the node's own copies of all shards.
    if (uses.some((use) => use.size === shards.length)) return
    evictFromNode()
    for (const [shard, { doc, changesSince }] of this.#documents) {
      const isLoaded = changesSince(doc.version()) !== undefined
      if (isLoaded || this.#reading.has(shard)) continue
      if (uses.some((use) => use.has(shard))) this.#detached.add(shard)
      else this.#release(shard)
    }
  }

  #release(shard: Shard): void {
    const summary = this.#describe(shard)
    if (summary === undefined) return
    this.#unread.set(shard, summary)
    this.#documents.delete(shard)
  }

  /** Returns a shard's document, or undefined if it has none. Throws `OVERLOADED` if it is not loaded yet. */
  get(shard: Shard): ShardDocument | undefined {
    const document = this.#documents.get(shard)
    if (document === undefined && this.#unread.has(shard)) {
      throw new CatalogError('OVERLOADED', `catalog shard ${shard} is not loaded yet: await catalogLoaded() first`)
    }
    return document
  }

  /** The number of shards that have a document on this node. */
  get count(): number {
    return this.#documents.size + this.#unread.size
  }

  /** Returns whether the table may lag behind a document. */
  isStale(document: string): boolean {
    const shard = this.#reading.size === 0 ? undefined : shardIn(document)
    if (shard === undefined || !this.#reading.has(shard)) return false
    return this.#documents.has(shard) || this.#stored.has(document)
  }

  /** Loads the documents that contain concurrent writes. */
  async loadContested(): Promise<void> {
    await this.load(shards.filter((shard) => this.#unread.get(shard)?.isContested !== false))
  }

  /** Like `get`, but returns undefined for an unloaded document whose index records no concurrent writes. */
  getContested(shard: Shard): SchemaDoc | undefined {
    return this.#unread.get(shard)?.isContested === false ? undefined : this.get(shard)?.doc
  }

  /** Returns the version hash of each non-empty shard. */
  versions(): Readonly<Record<string, string>> {
    const known = shards.map((shard) => [shard, this.#unread.get(shard)?.version ?? this.#hashOf(shard)] as const)
    return Object.fromEntries(known.filter((each): each is [Shard, string] => each[1] !== undefined))
  }

  #hashOf(shard: Shard): string | undefined {
    const doc = this.#documents.get(shard)?.doc
    return doc === undefined || doc.version().size === 0 ? undefined : doc.versionHash()
  }

  #describe(shard: Shard): IndexedDocument | undefined {
    const [doc, version] = [this.#documents.get(shard)?.doc, this.#hashOf(shard)]
    if (this.#reading.has(shard)) {
      // Retry, because the previous read may have failed.
      this.#readAgain(shard)
      return undefined
    }
    if (doc === undefined || version === undefined) return this.#unread.get(shard)
    return { version, isContested: contestedIn(doc).length > 0 }
  }

  /** Records that this node's changes in a shard are durable up to `counter`. */
  setDurable(shard: Shard, counter: number): void {
    const document = this.#documents.get(shard)
    if (document !== undefined) document.ownDurable = Math.max(document.ownDurable, counter)
  }

  /** Flushes pending index updates to the store. */
  async stop(): Promise<void> {
    await this.#indexer.stop()
  }

  #handle(shard: Shard, event: DocumentEvent): void {
    if (event.type === 'reset') {
      this.#readAgain(shard)
    } else if (this.#documents.get(shard)?.doc === event.doc) {
      this.#take(shard, event.patches.flatMap(rowChange), event.origin)
    } else this.#open(shard, event.doc, event.origin)
  }

  #readAgain(shard: Shard): void {
    this.#read(shard).catch(() => {
      // The read may fail if the node is overloaded. Schedule the indexer, whose `#describe` call retries it.
      this.#indexer.changed(shard)
    })
  }

  async #read(shard: Shard): Promise<void> {
    const document = documentOf(shard)
    let known = 0
    this.#reading.add(shard)
    try {
      await this.#stored.read(document, (doc) => {
        known = doc.known(doc.actor.id)
        if (this.#documents.get(shard)?.doc !== doc) this.#open(shard, doc, 'remote')
      })
      this.#reading.delete(shard)
    } catch (error) {
      const isMissing = error instanceof NodeError && error.code === 'NODE_DOCUMENT_MISSING'
      // Damage is not fatal: the node refetches the document from its peers and reports the changes as they arrive.
      const isDamaged = error instanceof ReplicationError && error.code === 'REPLICATION_DAMAGED'
      if (!isMissing && !isDamaged) throw error
      if (isMissing || this.#unread.has(shard)) this.#close(shard)
      return
    }
    // An empty submit waits until all changes known so far are durable.
    await this.#stored.submit(document, [])
    this.setDurable(shard, known)
  }

  #open(shard: Shard, doc: SchemaDoc, origin: Origin): void {
    const changesSince = (version: VersionVector) => this.#node.changesSince(documentOf(shard), version)
    // Nobody listens at the start, or to a shard that is arriving from a former owner.
    const isFirst =
      (!this.#isStarted || !this.#isHeld(shard)) && !this.#documents.has(shard) && !this.#unread.has(shard)
    const indexed = this.#unread.get(shard)
    this.#unread.delete(shard)
    this.#reading.delete(shard)
    this.#detached.delete(shard)
    this.#documents.set(shard, { doc, ownDurable: 0, changesSince })
    if (isFirst) {
      this.#table.fill(shard, rowsOf(doc))
      this.#indexer.changed(shard)
    } else if (indexed === undefined || indexed.version !== doc.versionHash())
      this.#take(shard, this.#differences(shard, doc), origin)
  }

  #close(shard: Shard): void {
    this.#unread.delete(shard)
    this.#documents.delete(shard)
    if (this.#isHeld(shard)) this.#take(shard, this.#differences(shard, undefined), 'remote')
    else {
      // The entries have moved, so listeners must not hear that they are gone.
      this.#table.clear(shard)
      this.#indexer.forget(shard)
    }
  }

  #take(shard: Shard, rows: readonly RowChange[], origin: Origin): void {
    if (rows.length === 0) return
    const doc = origin === 'remote' && this.#isHeld(shard) ? this.#documents.get(shard)?.doc : undefined
    const survivors = doc && survivorsOf(doc, this.#table, rows)
    const changed = this.#table.apply(rows)
    this.#indexer.changed(shard)
    if (survivors) this.#restore(survivors)
    if (changed.length > 0 && this.#isHeld(shard)) this.#onChange(changed, origin)
  }

  /** Returns the row changes that bring the table in sync with a document. */
  #differences(shard: Shard, doc: SchemaDoc | undefined): RowChange[] {
    const rows = doc === undefined ? [] : rowsOf(doc)
    const known = new Map(Array.from(this.#table.entries(shard), (entry) => [rowName({ ...entry, field: '' }), entry]))
    if (known.size === 0) return rows
    const hadValue = ({ kind, id, field }: Row): JsonValue | undefined => {
      const entry = known.get(rowName({ kind, id, field: '' }))
      if (field === '') return entry === undefined || this.#table.isUnadded(entry) ? undefined : null
      return entry !== undefined && Object.hasOwn(entry.metadata, field) ? entry.metadata[field] : undefined
    }
    const current = new Set(rows.map(rowName))
    const had = [...known.values()].flatMap(({ kind, id, metadata }) =>
      ['', ...Object.keys(metadata)].map((field) => ({ kind, id, field, value: undefined })),
    )
    const removed = had.filter((row) => !current.has(rowName(row)) && hadValue(row) !== undefined)
    const changed = rows.filter(({ value, ...row }) => {
      const before = hadValue(row)
      return before === undefined || (row.field !== '' && !isSameJson(before, value as JsonValue))
    })
    return [...removed, ...changed]
  }
}

async function severalAtOnce(all: readonly Shard[], work: (shard: Shard) => Promise<void>): Promise<void> {
  const rest = all.values()
  const worker = async (): Promise<void> => {
    for (const shard of rest) await work(shard)
  }
  await Promise.all(Array.from({ length: READS_MAX }, worker))
}

function rowName({ kind, id, field }: Row): string {
  return JSON.stringify([kind, id, field])
}

function rowsOf(doc: SchemaDoc): RowChange[] {
  const rows: RowChange[] = []
  for (const kind of kinds) {
    const map = entriesOf(doc, kind)
    for (const key of map.keys()) {
      const row = parseRow(kind, key)
      const value = map.getLww(key)
      if (row !== undefined && value !== undefined) rows.push({ ...row, value })
    }
  }
  return rows
}

function rowChange(patch: Patch): RowChange[] {
  const [kind, key, ...deeper] = patch.path
  if (typeof kind !== 'string' || !isKind(kind) || typeof key !== 'string' || deeper.length > 0) return []
  const row = parseRow(kind, key)
  if (row === undefined || (patch.type !== 'set' && patch.type !== 'unset')) return []
  return [{ ...row, value: patch.type === 'set' ? patch.value : undefined }]
}
