/**
 * The port of an adapter: what a database does to become a store. `adapterStore` makes the store of it.
 *
 * An adapter only finds and stores. Arguments were checked before it is called, cursors are decoded, and which writes are refused is decided
 * in `writes.ts`. It stores each record with its checksum (`checksums.ts`), and returns both without comparing them.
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
import type { Unchecked } from './checksums.ts'
import type { Compression } from './compression.ts'
import type { Outcome } from './outcome.ts'

export type Answer<T> = T | Promise<T>

export type ReceiptKey = Pick<Receipt, 'tenant' | 'scope' | 'key'>

export interface HostValue {
  readonly name: string
  readonly value: string
}

/** A part of a listing, ascending by the bytes of the names. */
export interface Range<Place = string> {
  /** Only what sorts behind this, which need not exist. */
  readonly after: Place | undefined
  readonly limit: number
}

export interface DocumentRange extends Range {
  readonly prefix: string
  /** Includes deleted documents. */
  readonly deleted: boolean
}

/** The reads of a `BasicStore`, each on the data as it is at one moment. `Source` is what they read from. */
export interface BasicReads<Source> {
  head(source: Source, key: DocumentKey): Answer<Unchecked<DocumentHead> | undefined>
  log(source: Source, key: DocumentKey, options: LogOptions): Answer<readonly Unchecked<LogEntry>[]>
  snapshot(source: Source, key: DocumentKey): Answer<Unchecked<StoredSnapshot> | undefined>
  documents(source: Source, tenant: string, range: DocumentRange): Answer<readonly Unchecked<DocumentHead>[]>
  value(source: Source, name: string): Answer<Unchecked<HostValue> | undefined>
  values(source: Source, prefix: string): Answer<readonly Unchecked<HostValue>[]>
}

export interface SuspectedHead {
  readonly head: Unchecked<DocumentHead>
  readonly isSuspect: boolean
}

/** The reads of a whole `Store`. */
export interface Reads<Source> extends BasicReads<Source> {
  /** `head`, where one record can be older than the others. `isSuspect` is true if the document may have a later one. */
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
 * A transaction that several writes share. Each write sees what those before it have changed. Calls that concern a document follow a call of
 * `head` or `append` for it.
 */
export interface Transaction {
  /** The head of the document that the write names. */
  head(key: DocumentKey): Unchecked<DocumentHead> | undefined
  /** Replaces the head, which was `before`. */
  setHead(head: DocumentHead, before: DocumentHead | undefined): void
  /**
   * Only where one statement does what `head` and `setHead` do: moves the head to the last version of a commit that appends. Answers false,
   * with nothing changed, unless the document is exactly as the commit expects it.
   */
  append?(commit: Commit): boolean
  /** The position behind all others of the tenant. `putEntry` takes it. */
  nextPosition(tenant: string): number
  putEntry(entry: LogEntry, isTombstone: boolean): void
  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void
  /** Deletes the log up to and including a version. The tombstone stays. */
  cutLog(head: DocumentHead, upTo: number): void
  /** Deletes log, snapshot and tombstone. */
  dropContent(head: DocumentHead): void
  /** Throws `positionTaken` where another document has an entry at one of these positions. Absent where storing such an entry fails by itself. */
  requireFree?(key: DocumentKey, entries: readonly LogEntry[]): Answer<void>
  putReceipt(receipt: Receipt): void
  /** `undefined` removes. */
  setValue(name: string, value: string | undefined): void
}

/** A write that waits for its transaction. */
export interface Write<T extends Transaction = Transaction> {
  /** The document whose head it reads. */
  readonly document?: DocumentKey
  /** It is stored on a full disk, too: a host writes a little when it starts. */
  readonly isSmall?: boolean
  /** Answers with what the caller gets. Throws a `StoreError` before it has changed anything. */
  run(transaction: T): unknown
}

export interface BasicAdapter<Source, T extends Transaction, Queries = BasicReads<Source>> {
  readonly identity: StoreIdentity
  readonly reads: Queries
  readonly source: Source
  /** Absent where snapshots are stored as they are. */
  readonly compression?: Compression
  /** Runs each read, where there is more to it than the read itself. */
  readonly guard?: <R>(read: () => Answer<R>) => Answer<R>
  /** Stores writes in one transaction and answers when it is durable. Must neither throw nor reject. */
  flush(writes: readonly Write<T>[]): Answer<readonly Outcome[]>
  /** The refusal that a failure amounts to. */
  failure(error: unknown, doing: string): StoreError
  /** Lets go of everything. Nothing is under way any more. */
  release(): Answer<void>
}

export interface Adapter<Source, T extends Transaction>
  extends BasicAdapter<Source, T, Reads<Source>>,
    Pick<Store, 'watch' | 'turn' | 'usage' | 'scrub' | 'lost' | 'full'> {
  /** Deletes at most `limit` expired receipts; answers how many. What it writes may go through the queue. */
  purge(nowMs: number, limit: number, submit: (write: Write<T>) => Promise<number>): Promise<number>
}
