/**
 * The interface that a database adapter implements. `adapterStore` builds a `Store` on top of it.
 *
 * An adapter only reads and writes. It receives validated arguments and decoded cursors, and `writes.ts` decides which
 * writes to reject. It stores each record with its checksum (`checksums.ts`) and returns both unverified.
 */
import type {
  Commit,
  DocumentHead,
  DocumentKey,
  LogEntry,
  LogOptions,
  Receipt,
  Store,
  StoredSnapshot,
  StoreError,
  StoreIdentity,
} from '@joinery/sync'
import type { HostValue } from './checked-records.ts'
import type { Unchecked } from './checksums.ts'
import type { Codec } from './compression.ts'
import type { Outcome } from './outcome.ts'

export type Answer<T> = T | Promise<T>

export type ReceiptKey = Pick<Receipt, 'tenant' | 'scope' | 'key'>

/** A range of a listing, in ascending byte order of names. */
export interface Range<Place = string> {
  /** The exclusive lower bound, which need not exist. */
  readonly after: Place | undefined
  readonly limit: number
}

export interface DocumentRange extends Range {
  readonly prefix: string
  /** Includes deleted documents. */
  readonly deleted: boolean
}

export interface SuspectedHead {
  readonly head: Unchecked<DocumentHead>
  readonly isSuspect: boolean
}

/** The read operations of a `Store`. Each sees a consistent view of `Source`, the database handle. */
export interface Reads<Source> {
  head(source: Source, key: DocumentKey): Answer<Unchecked<DocumentHead> | undefined>
  log(source: Source, key: DocumentKey, options: LogOptions): Answer<readonly Unchecked<LogEntry>[]>
  snapshot(source: Source, key: DocumentKey): Answer<Unchecked<StoredSnapshot> | undefined>
  documents(source: Source, tenant: string, range: DocumentRange): Answer<readonly Unchecked<DocumentHead>[]>
  value(source: Source, name: string): Answer<Unchecked<HostValue> | undefined>
  values(source: Source, prefix: string): Answer<readonly Unchecked<HostValue>[]>
  /** Like `head`, for databases in which a record can be stale. `isSuspect` means that a newer head may exist. */
  headAndSuspicion?(source: Source, key: DocumentKey): Answer<SuspectedHead | undefined>
  tenantLog(source: Source, tenant: string, options: LogOptions): Answer<readonly Unchecked<LogEntry>[]>
  tombstone(source: Source, key: DocumentKey): Answer<Unchecked<LogEntry> | undefined>
  tenants(source: Source, range: Range): Answer<readonly string[]>
  receipt(source: Source, key: ReceiptKey): Answer<Unchecked<Receipt> | undefined>
  receipts(
    source: Source,
    tenant: string,
    range: Range<Omit<ReceiptKey, 'tenant'>>,
  ): Answer<readonly Unchecked<Receipt>[]>
}

/**
 * A transaction shared by several writes. Each write sees the changes of earlier ones. `head` or `append` is always
 * called for a document before any other method that affects it.
 */
export interface Transaction {
  /** Returns a document's head. `key` must be the one declared in `Write.document`. */
  head(key: DocumentKey): Unchecked<DocumentHead> | undefined
  /** Replaces a document's head. `before` is its previous value. */
  setHead(head: DocumentHead, before: DocumentHead | undefined): void
  /**
   * Optional fast path that combines `head` and `setHead` in one statement: advances the head to the last version of an
   * append commit. Returns false and changes nothing unless the document is in the expected state.
   */
  append?(commit: Commit): boolean
  /** Returns the next free position in the tenant's log. It is not consumed until `putEntry` is called. */
  nextPosition(tenant: string): number
  putEntry(entry: LogEntry, isTombstone: boolean): void
  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void
  /** Deletes the log up to and including a version. The tombstone stays. */
  cutLog(head: DocumentHead, upTo: number): void
  /** Deletes a document's log, snapshot and tombstone. */
  dropContent(head: DocumentHead): void
  /** Throws `positionTaken` if another document uses one of these positions. Omit if the database enforces this. */
  requireFree?(key: DocumentKey, entries: readonly LogEntry[]): Answer<void>
  putReceipt(receipt: Receipt): void
  /** Sets a value, or deletes it if `value` is undefined. */
  setValue(name: string, value: string | undefined): void
}

/** A write queued for the next transaction. */
export interface Write<T extends Transaction = Transaction> {
  /** The document whose head this write reads. */
  readonly document?: DocumentKey
  /** Marks a write that changes no content, and so has the same result before and after an append. */
  readonly isUpkeep?: boolean
  /** Allows the write even if the disk is full, because a host must write a little data at startup. */
  readonly isSmall?: boolean
  /** Whether the write removes data. It is then allowed on a full disk, where it uses the reserve. */
  makesRoom?(transaction: T): boolean
  /** Applies the write and returns its result. May throw a `StoreError`, but only before changing anything. */
  run(transaction: T): unknown
}

export interface Adapter<Source, T extends Transaction>
  extends Pick<Store, 'watch' | 'turn' | 'usage' | 'scrub' | 'lost' | 'full'> {
  readonly identity: StoreIdentity
  readonly reads: Reads<Source>
  readonly source: Source
  /** Omit to store snapshots uncompressed. */
  readonly compression?: Codec
  /** An optional wrapper around every read. */
  readonly guard?: <R>(read: () => Answer<R>) => Answer<R>
  /** Stores writes in one transaction and returns once it is durable. Must not throw or reject. */
  flush(writes: readonly Write<T>[]): Answer<readonly Outcome[]>
  /** Converts a database error to a `StoreError`. */
  failure(error: unknown, doing: string): StoreError
  /** Releases all resources. Called after all operations have finished. */
  release(): Answer<void>
  /** Deletes up to `limit` expired receipts and returns the count. May queue its writes through `submit`. */
  purge(nowMs: number, limit: number, submit: (write: Write<T>) => Promise<number>): Promise<number>
}
