/**
 * The interface between a host and durable storage.
 *
 * A store keeps, per document, an append-only log of changes, at most one snapshot and the last tombstone; per tenant,
 * the arrival order of changes; per caller, receipts of completed requests; and the host's small named values.
 *
 * Every adapter is tested against this contract (`@joinery/storage/testing`):
 *
 * - **Atomic.** A commit is stored completely or not at all, even if the process is killed.
 * - **Durable.** A commit resolves only when it would survive SIGKILL and, if the device honours a flush, power loss.
 *   Commits that arrive during a flush share the next one (group commit).
 * - **Serialisable per document.** A commit names the version it is based on. If it lost a race, it is rejected with
 *   `STORE_CONFLICT` and changes nothing.
 * - **Gap-free.** Versions of a document are 1, 2, 3, …, across incarnations, never reused.
 * - **Immutable.** The store may retain bytes passed to it, and the caller may retain bytes returned to it.
 *
 * A store with checksums rejects with `DamagedRecordError` when a call encounters a damaged or missing record.
 */
import type { StoreError } from '../errors.ts'
import type { DamagedRecordError } from './damaged-record.ts'

/** Identifies a document. Both parts are well-formed strings whose length the host has checked. */
export interface DocumentKey {
  /** The tenant that owns the document. */
  readonly tenant: string
  /** The document's id, unique within its tenant. */
  readonly id: string
}

/** Metadata of a document, available without reading its content. */
export interface DocumentHead {
  /** The tenant and id of the document. */
  readonly key: DocumentKey
  /** Version of the last stored change. Never 0, because a document is created by a commit. */
  readonly version: number
  /** The current incarnation, or the last one when `deleted`. */
  readonly incarnation: string
  /** Whether the document is deleted. Its head remains, so that versions keep counting if it is created again. */
  readonly deleted: boolean
  /** Host metadata of the current incarnation, such as its type, from the last commit that set it. */
  readonly attributes: string
  /** The snapshot covers all changes up to and including this version; 0 when there is none. */
  readonly snapshotVersion: number
  /**
   * The log holds the changes after this version; older ones were compacted. If nothing was compacted, this is the
   * version before the incarnation's first change. For a deleted document, it is the last version.
   */
  readonly compactedVersion: number
}

/** A change to be stored: opaque bytes plus host metadata, such as the author, time and API operation. */
export interface NewEntry {
  /** The encoded change. */
  readonly change: Uint8Array
  /** The host's metadata, which the store returns unchanged. */
  readonly attributes: string
}

/** A stored change. */
export interface LogEntry extends NewEntry {
  /** The tenant and id of the document. */
  readonly key: DocumentKey
  /** The document's version after this change. */
  readonly version: number
  /** Position in the tenant's order of arrival: strictly increasing, gaps allowed. */
  readonly position: number
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
}

/** The stored response to a request, returned again if the request is retried. */
export interface Receipt {
  /** Receipts are looked up by (tenant, scope, key), where tenant and scope identify the caller. */
  readonly tenant: string
  /** Separates the keys of different callers within a tenant. */
  readonly scope: string
  /** The idempotency key, which the caller repeats in each retry. */
  readonly key: string
  /** A hash of the request, which detects the reuse of a key for a different request. */
  readonly requestHash: string
  /** The serialized response. */
  readonly answer: string
  /** Unix time in milliseconds after which the receipt may be deleted. If absent, the receipt never expires. */
  readonly expiresAtMs?: number
}

/** An atomic write to one document. */
export interface Commit {
  /** The tenant and id of the document. */
  readonly key: DocumentKey
  /** The version this commit is based on, or 0 for a document that has never existed. */
  readonly expectedVersion: number
  /**
   * - `append`: adds changes to the current incarnation.
   * - `begin`: starts a new incarnation of an absent or deleted document. The last deleted one cannot start again.
   * - `end`: deletes the incarnation, dropping its log and snapshot. Uses one version, whose entry is the tombstone.
   *   The tombstone is kept until the next one replaces it.
   */
  readonly kind: 'append' | 'begin' | 'end'
  /** The incarnation of the document that the commit belongs to. */
  readonly incarnation: string
  /** New host metadata for the document. If absent, `append` keeps the existing value. Ignored by `end`. */
  readonly attributes?: string
  /**
   * At least one entry; exactly one for `end`. May be empty for an `append` that only replaces attributes, which keeps
   * the version and does not notify other owners.
   */
  readonly entries: readonly NewEntry[]
  /** Stored atomically with the commit. Replaces a receipt with the same (tenant, scope, key). */
  readonly receipt?: Receipt
}

/** The state of a document at a version, with its metadata. */
export interface StoredSnapshot {
  /** The last version that the snapshot includes. */
  readonly version: number
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
  /** The encoded document. */
  readonly bytes: Uint8Array
  /** Host metadata for the snapshot, such as the version at which each of a set's live tags was added. */
  readonly attributes: string
}

/** A complete stored document, with everything needed to import it into another store. */
export interface StoredDocument {
  /** The document's key, versions and attributes. */
  readonly head: DocumentHead
  /** The log entry that records the document's most recent deletion. */
  readonly tombstone?: LogEntry
  /** The latest snapshot, if the document has one. */
  readonly snapshot?: StoredSnapshot
  /** Changes after the head's `compactedVersion`, ascending and without gaps. Empty for a deleted document. */
  readonly log: readonly LogEntry[]
}

/** Determines how a document from another store is added. */
export interface ImportOptions {
  /**
   * - `kept`: entries keep their positions in the tenant log. Use only while filling a new store, because a reader
   *   paging through the tenant log would miss them.
   * - `now`: entries are appended to the tenant log, at positions that the store chooses.
   */
  readonly arrival: 'kept' | 'now'
  /**
   * Overwrites the stored document. Use only while filling a store that has never served clients, as version numbers
   * are reused. Without it, an existing or deleted document is rejected with `STORE_CONFLICT`.
   */
  readonly replaces?: boolean
  /**
   * With `replaces`, rejects with `STORE_CONFLICT` unless the stored head equals the imported one. This lets a host
   * rewrite the attributes of entries and snapshots while others use the store.
   */
  readonly ifSameHead?: boolean
}

/** A page of a listing. `cursor` is absent on the last page. */
export interface Page<T> {
  /** The results on this page. */
  readonly items: readonly T[]
  /** Pass this as `cursor` to get the next page. */
  readonly cursor?: string
}

/**
 * Lets a listing continue past damaged records: they are left out and reported here, possibly more than once. A store
 * without checksums never calls it.
 */
export type OnDamaged = (error: DamagedRecordError) => void

/** Selects one page of a listing. */
export interface PageOptions {
  /** Reports damaged records, which are then skipped instead of failing the listing. */
  readonly onDamaged?: OnDamaged | undefined
  /** The previous page's cursor. For documents and tenants, `cursorAfter` creates a cursor for any name. */
  readonly cursor?: string
  /** At least 1. */
  readonly limit: number
}

/** Selects one page of a tenant's documents. */
export interface ListOptions extends PageOptions {
  /** Only ids that start with this. */
  readonly prefix?: string
  /** Whether to include deleted documents. Default: false. */
  readonly deleted?: boolean
}

/** Selects a range of log entries. */
export interface LogOptions {
  /** Return only entries after this version (document log) or position (tenant log). */
  readonly after: number
  /** At least 1. */
  readonly limit: number
  /** Reports and skips damaged entries, so the log may have gaps. Entries that are missing are not reported. */
  readonly onDamaged?: OnDamaged | undefined
}

/** Identifies a store's data, and says whether it may have been rolled back or copied since it was last open. */
export interface StoreIdentity {
  /**
   * The store epoch, within which version numbers are valid. It changes when the store is created, or found to have
   * been restored, copied or rolled back. Earlier version numbers are then invalid.
   */
  readonly storeId: string
  /** True if the data is known to match what the store last acknowledged, so the host may keep its actor. */
  readonly continuous: boolean
  /**
   * This process's owner slot in a shared store; absent for single-owner stores. Concurrent owners never share a slot,
   * and a freed slot is reused. A host therefore stores its actor per slot, and `continuous` refers to this slot.
   */
  readonly seat?: string
  /**
   * Number of acknowledged transactions missing after a restore or disk failure; absent if none are known. SQLite and
   * LevelDB report it on every open until `joinery verify --repair` accepts the loss.
   */
  readonly missingSteps?: number
}

/** Storage used by a tenant's non-deleted documents. */
export interface StoredUse {
  /** The number of documents. */
  readonly documents: number
  /** Total size of snapshots and logs, excluding attributes. */
  readonly bytes: number
}

/** A notification of writes by other owners, that is, other processes that share the store. */
export type StoreEvent =
  /** Another owner committed this version of a document. */
  | { readonly type: 'commit'; readonly key: DocumentKey; readonly version: number }
  /** Notifications for any document may have been lost. Reload all cached documents. */
  | { readonly type: 'gap' }

/**
 * The interface of storage adapters. For each document, a store keeps a log of changes and a snapshot, both as opaque
 * bytes. Check your own adapter with `testStore` from `@joinery/storage/testing`.
 */
export interface Store {
  /** The store's id, and whether its history is continuous or was restored or copied. */
  readonly identity: StoreIdentity

  /**
   * Commits atomically and returns the stored entries. May reject with any code except `STORE_FORMAT` and
   * `STORE_UNFINISHED`. A rejected commit is not stored, with two exceptions: after `STORE_UNKNOWN` the outcome is
   * unknown, and after `STORE_IO` from an embedded store it is unknown until the store is reopened.
   */
  commit(commit: Commit): Promise<readonly LogEntry[]>

  /** Reads a document's metadata, even if it is deleted. Resolves to undefined if it never existed. */
  head(key: DocumentKey): Promise<DocumentHead | undefined>

  /** Changes of the current incarnation after a version, ascending. An `end` entry is not part of any log. */
  log(key: DocumentKey, options: LogOptions): Promise<readonly LogEntry[]>

  /** Returns a tenant's changes by ascending position, including `end` entries but not compacted changes. */
  tenantLog(tenant: string, options: LogOptions): Promise<readonly LogEntry[]>

  /** Reads a document's latest snapshot. Resolves to undefined if it has none. */
  snapshot(key: DocumentKey): Promise<StoredSnapshot | undefined>

  /** Returns the entry that last deleted the document. It is kept even after the document is recreated. */
  tombstone(key: DocumentKey): Promise<LogEntry | undefined>

  /**
   * Atomically replaces the snapshot and drops the log up to and including `keepAfter` (at most the snapshot's
   * version). Rejects with `STORE_CONFLICT` if the incarnation is not current, a newer snapshot exists, or the
   * snapshot's version is ahead of the document or before the start of its log.
   */
  compact(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): Promise<void>

  /** Documents of a tenant, ascending by the bytes of their id. */
  documents(tenant: string, options: ListOptions): Promise<Page<DocumentHead>>

  /**
   * Lists tenants that have documents (including deleted ones) or receipts, in byte order of their names. May include
   * tenants that no longer have any.
   */
  tenants(options: PageOptions): Promise<Page<string>>

  /** Looks up the stored response to a request. Resolves to undefined if there is none. */
  receipt(tenant: string, scope: string, key: string): Promise<Receipt | undefined>

  /** Receipts of a tenant, ascending by the bytes of scope and key. */
  receipts(tenant: string, options: PageOptions): Promise<Page<Receipt>>

  /**
   * Atomically imports a document from another store, keeping its versions. Rejects with `STORE_ARGUMENT` if it is
   * inconsistent, or `STORE_CONFLICT` if it already exists or another document uses one of its positions.
   */
  importDocument(document: StoredDocument, options: ImportOptions): Promise<void>

  /** Atomically imports receipts from another store, replacing any with the same (tenant, scope, key). */
  importReceipts(receipts: readonly Receipt[]): Promise<void>

  /** Deletes receipts whose `expiresAtMs` is at or before `nowMs`, and returns how many were deleted. */
  purgeReceipts(nowMs: number): Promise<number>

  /** Reads a small store-wide value, such as an API key or the host's actor. Reserved names: `own-values.ts`. */
  value(name: string): Promise<string | undefined>
  /** Lists the values whose names start with `prefix`, in byte order of their names. */
  values(prefix: string, onDamaged?: OnDamaged): Promise<readonly { readonly name: string; readonly value: string }[]>
  /** Sets a value and resolves when it is durable. `undefined` removes the value. */
  setValue(name: string, value: string | undefined): Promise<void>

  /**
   * Reports commits by other owners, once they are readable, until the returned function is called or the store is
   * closed. Events are unordered across documents and may be late or duplicated. The listener must not throw, and may
   * be passed the `seat` of the committing owner. Only shared stores implement this.
   */
  watch?(listener: (event: StoreEvent, seat?: string) => void): () => void

  /**
   * Acquires a document's advisory lock and resolves to a release function. The holder should read the document and
   * commit promptly. The lock only provides fairness: owners without it can still commit. An owner that keeps losing
   * races passes `isUnheard` to announce its commit to the others, as version 0. Only shared stores implement this.
   */
  turn?(key: DocumentKey, isUnheard?: boolean): Promise<() => void>

  /**
   * Measures a tenant's storage use without reading content. Concurrent writes may or may not be counted. Implemented
   * only if it is cheaper than reading everything.
   */
  usage?(tenant: string): Promise<StoredUse>

  /**
   * Atomically and durably removes live, deleted or damaged documents without leaving a tombstone, so their versions
   * start again at 0. Ignores unknown keys, and keeps receipts. Await it before writing to these documents again.
   * Implemented by the memory, SQLite and LevelDB stores, for nodes that hand documents over to other nodes.
   */
  forget?(keys: readonly DocumentKey[]): Promise<void>

  /**
   * Erases deleted and replaced data from the store's files, in time proportional to the file size. Resolves to a
   * description of any such data that may remain. Stores that cannot erase data omit this method.
   */
  scrub?(): Promise<string | undefined>

  /**
   * Resolves with an error if storage fails or another owner takes over. The store then rejects all writes until it is
   * reopened. Stays pending while the store works. Absent if the store cannot fail this way.
   */
  readonly lost?: Promise<StoreError>

  /**
   * After `STORE_GONE`, returns an in-memory replacement for a client that cannot reopen the store but still has edits
   * to send. Closing the replacement closes this store. Returns undefined before `STORE_GONE`.
   */
  standIn?(): Store | undefined

  /**
   * Returns the error that a write would fail with if the disk is full, otherwise undefined. Reads are unaffected.
   * Implemented only by stores that can detect a full disk before writing.
   */
  full?(): StoreError | undefined

  /** Waits for pending calls, then releases the files. Later calls reject with `STORE_CLOSED`. Idempotent. */
  close(): Promise<void>
}
