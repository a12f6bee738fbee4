/** The interface of a catalog that answers for all shards, wherever they are stored. */
import type { EditOptions, GatherOptions, MaybeIncomplete, Watcher } from '@joinery/node'
import type { ConflictPage } from '../model/conflicts.ts'
import type { Explanation, LastWrite } from '../model/explain.ts'
import type { EntryKey, Kind } from '../model/kinds.ts'
import type { QueryItem, QueryRequest } from '../query/query.ts'
import type { EntryWrite, WriteOptions, WriteOutcome, Written } from '../types.ts'

/** One page of search results from all shards. */
export interface GatheredPage extends MaybeIncomplete {
  /** The matching entries in the requested order, each with its last write if that was requested. */
  readonly items: readonly (QueryItem & { readonly changed?: LastWrite })[]
  /** Absent on the last page. */
  readonly cursor?: string
}

/** What all shards contain. */
export interface CatalogTotals extends MaybeIncomplete {
  /** The number of entries of each kind. */
  readonly entries: Readonly<Record<Kind, number>>
  /** The version hash of each non-empty shard. */
  readonly versions: Readonly<Record<string, string>>
  /** A hash of all data. It is equal on all nodes once the owners of each shard agree. */
  readonly digest: string
}

/** A change of an entry. */
export interface EntryEvent extends EntryKey {
  /** Absent if the entry was removed. */
  readonly metadata?: QueryItem['metadata'] | undefined
  /** `local` if the change was made on this node's own copy. */
  readonly origin: 'local' | 'remote'
}

/**
 * Reads and writes a catalog through the owners of its shards. The methods throw the errors of their namesakes in
 * `Catalog`, `PLACEMENT_NO_OWNER` and `PLACEMENT_LOST`. Writes also throw `PLACEMENT_UNCONFIRMED`.
 */
export interface GatheredCatalog {
  /** Adds an entry, or updates the metadata of an existing one. */
  add(entry: EntryKey, metadata?: unknown, options?: WriteOptions): Promise<Written>
  /** Writes fields of an existing entry. */
  update(entry: EntryKey, metadata: unknown, options?: WriteOptions): Promise<Written>
  /** Removes an entry. */
  remove(entry: EntryKey, options?: WriteOptions): Promise<Written>
  /** Makes many writes. If an owner fails, the others may have made theirs. */
  batch(writes: readonly EntryWrite[], options?: EditOptions): Promise<WriteOutcome[]>
  /** Returns an entry, or undefined if it does not exist. With `explain`, adds the winning and losing writes. */
  get(entry: EntryKey, options?: { readonly explain?: boolean | undefined }): Promise<ExplainedItem | undefined>
  /** Returns one page of matching entries. With `changed`, adds the last write to each. */
  query(request: QueryRequest & GatherOptions & { readonly changed?: boolean | undefined }): Promise<GatheredPage>
  /** Lists entries with concurrent writes. */
  conflicts(options?: Pick<QueryRequest, 'limit' | 'cursor'> & GatherOptions): Promise<ConflictPage & MaybeIncomplete>
  /** Counts the entries. */
  totals(options?: GatherOptions): Promise<CatalogTotals>
  /** Reports each changed entry. Returns a function that stops that. Watchers must not throw. */
  watch(watcher: Watcher<EntryEvent>): () => void
}

/** An entry, with its explanation if that was requested. */
export interface ExplainedItem extends QueryItem {
  /** The winning and losing writes of each field. */
  readonly explain?: Explanation
}
