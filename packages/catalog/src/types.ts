/** The public interface of a catalog. */
import type { EditOptions, JoineryNode, NodeOptions, NodeStatus, StopOptions } from '@joinery/node'
import type { Applied } from './deltas/apply.ts'
import type { Clearing } from './deltas/consumers.ts'
import type { DeltaPage } from './deltas/feed.ts'
import type { CatalogLimits } from './limits.ts'
import type { ConflictPage } from './model/conflicts.ts'
import type { Explanation, LastWrite } from './model/explain.ts'
import type { EntryKey, Kind } from './model/kinds.ts'
import type { QueryItem, QueryPage, QueryRequest } from './query/query.ts'

/** Options of a catalog and of the node that replicates it. */
export interface CatalogOptions extends NodeOptions {
  /** The metadata fields to index. Default: `indexedByDefault`. */
  readonly indexed?: readonly string[]
  /** Overrides individual limits. The others keep their defaults. */
  readonly catalog?: Partial<CatalogLimits>
  /**
   * Resolve as soon as queries can be served, and load documents on demand. `explain`, `lastWrite`, `conflicts` and
   * `deltas` throw `OVERLOADED` until `catalogLoaded` resolves. Default: false.
   */
  readonly early?: boolean
  /**
   * Resolve only when queries run at full speed, which takes a few seconds per 100,000 entries. Otherwise the first
   * queries take several milliseconds each. Default: false.
   */
  readonly warmUp?: boolean
}

/** The result of a write. */
export interface Written extends EntryKey {
  /** The name that identifies this change in the `change` field of a delta. */
  readonly change: string
  /** Whether the entry is new. */
  readonly created: boolean
  /** The entry's entity tag after the write. Absent after a removal. */
  readonly etag?: string
}

/**
 * Conditions of a write, in the syntax of their HTTP headers: `*`, or results of `entityTag`. They are checked against
 * the copy of the node that makes the write.
 */
export interface WriteConditions {
  /** Write only if the entry has one of these tags. `*` matches any entry that exists. */
  readonly ifMatch?: string | undefined
  /** Write only if the entry has none of these tags. With `*`, it must not exist. */
  readonly ifNoneMatch?: string | undefined
}

/** Options of a single write. */
export interface WriteOptions extends EditOptions, WriteConditions {}

export const writeOps = ['add', 'update', 'remove'] as const

/** One write of a batch. */
export interface EntryWrite extends EntryKey, WriteConditions {
  /** The method of `Catalog` whose effect the write has. */
  readonly op: 'add' | 'update' | 'remove'
  /** The fields to write. */
  readonly metadata?: unknown
}

/** A write of a batch that had no effect. */
export interface RefusedWrite extends EntryKey {
  /** The code of the error that a single write would throw. */
  readonly code: 'CATALOG_NOT_FOUND' | 'CONDITION_FAILED'
  /** The message of that error. */
  readonly detail: string
}

/** The result of one write of a batch. It has a `code` if the write was refused. */
export type WriteOutcome = Written | RefusedWrite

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
export interface PageOptions {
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
   * `ID_INVALID`, `CATALOG_METADATA_INVALID`, `CONDITION_FAILED`.
   */
  add(entry: EntryKey, metadata?: unknown, options?: WriteOptions): Promise<Written>
  /** Writes fields of an existing entry. Throws the same errors as `add`, and `CATALOG_NOT_FOUND`. */
  update(entry: EntryKey, metadata: unknown, options?: WriteOptions): Promise<Written>
  /** Removes an entry. Concurrent updates from other nodes survive. Throws `CATALOG_NOT_FOUND`. */
  remove(entry: EntryKey, options?: WriteOptions): Promise<Written>
  /**
   * Validates all writes, and then makes or refuses each on its own. Writes of one entry keep their order. Resolves to
   * their outcomes when all are durable. After an error of the store, some writes may have been made.
   */
  batch(writes: readonly EntryWrite[], options?: EditOptions): Promise<WriteOutcome[]>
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
