/** The service interface behind all of the server's protocols. Rejected requests throw `ServerError`. */

import type { Budget } from '@joinery/core/internal'
import type { ReceiptStore } from '@joinery/http'
import type { Scope } from '@joinery/storage/archive'
import type { StoreError } from '@joinery/sync'
import type { AccessLease } from './access/lease.ts'
import type { SignOuts } from './access/sign-outs.ts'
import type { DocumentCollections, DocumentLists, DocumentSearch, SessionDocuments } from './session-documents.ts'
import type {
  Caller,
  DocumentListAnswer,
  DocumentListOptions,
  DocumentState,
  DocumentType,
  DocumentValue,
  GetOptions,
  Idempotency,
  LogAnswer,
  LogOptions,
  OpsAnswer,
  OpsRequest,
  Precondition,
  PutAnswer,
  PutRequest,
  TenantLogAnswer,
  TenantLogOptions,
  WatchOptions,
} from './types.ts'

/** Selects the documents to compact, and how much of their logs to keep. */
export interface FoldOptions {
  /** The documents to compact. An empty scope selects all. */
  readonly scope: Scope
  /** The number of versions of each document to keep in the log. */
  readonly keepVersions: number
  /** Called after each document. */
  readonly onProgress?: (progress: Folded) => void
  /** Aborting this signal stops compaction before the next document. */
  readonly signal?: AbortSignal
}

/** The progress or result of a compaction. */
export interface Folded {
  /** The number of documents examined. */
  readonly documents: number
  /** The number of documents whose history was compacted. */
  readonly folded: number
}

/** The number and total size of the documents in memory. */
export interface Resident {
  /** The number of loaded documents. */
  readonly documents: number
  /** Their estimated total size. */
  readonly bytes: number
  /** Returns `bytes` broken down by document type. */
  readonly bytesByType?: () => ReadonlyMap<DocumentType, number>
}

/** Pending work. */
export interface Backlog {
  /** The number of reads and writes that hold or are waiting for a document lock. */
  readonly tasks: number
  /** The number of queued and running compactions. */
  readonly compactions: number
}

export interface BaseService {
  /** Tokens that were revoked before they expired. */
  readonly signOuts?: SignOuts | undefined
  /** @internal Present only if other servers can change keys, rules and sign-outs. */
  readonly lease?: AccessLease | undefined
  /** @internal Where the HTTP API keeps idempotency keys. */
  readonly receipts: ReceiptStore
  /** Returns the budget for a request that does work before its write. @internal */
  readonly newBudget?: () => Budget
  /** Lists the documents that a session may open. Absent if the host does not support this. */
  readonly lists?: DocumentLists
  /** Live document lists that include field values. Absent if the host does not support them. */
  readonly collections?: DocumentCollections
  /** Searches the text of documents. Absent if the host does not support that. */
  readonly search?: DocumentSearch
  /** The number and total size of the documents in memory. */
  readonly resident: Resident
  /** The work that is still pending, for monitoring. */
  readonly backlog: Backlog
  /** Identifies the store. Version numbers are valid only within it. */
  readonly storeId: string
  /** @internal Calls `onChange` when `storeId` has changed. Returns a function that unsubscribes. */
  onNewStoreId?(onChange: () => void): (() => void) | undefined
  /** The error that blocks writes until the store is reopened, or undefined if the store is healthy. */
  readonly storeLost: StoreError | undefined
  /** The error that blocks writes while the store is full, or undefined if it has space. */
  readonly storeFull?: StoreError | undefined
  /** The error that prevents writing the audit log, or undefined if the log is healthy. */
  readonly auditFailure?: Error | undefined
  /** Opens documents for sync sessions. */
  readonly live: SessionDocuments
  /** Creates or overwrites a document. The result's `created` is true if the document is new. */
  put(caller: Caller, id: string, request: PutRequest): Promise<PutAnswer>
  /** Reads a document's value, currently or at the version that `options` names. */
  get(caller: Caller, id: string, options?: GetOptions): Promise<DocumentValue>
  /** Deletes a document, which ends its current incarnation. */
  remove(
    caller: Caller,
    id: string,
    idempotency?: Idempotency,
    options?: { readonly precondition?: Precondition | undefined },
  ): Promise<DocumentState>
  /** Returns one page of the documents that the caller may read. */
  list(caller: Caller, options: DocumentListOptions): Promise<DocumentListAnswer>
  /** Applies operations to a document, and returns the result with other nodes' operations after `request.since`. */
  ops(caller: Caller, id: string, request: OpsRequest): Promise<OpsAnswer>
  /** Reads a document's operations. If there are none yet, waits up to `waitMs` for new ones. */
  log(caller: Caller, id: string, options: LogOptions): Promise<LogAnswer>
  /**
   * Reports the current value, or the changes since a version, and then every later change. Returns a function that
   * unsubscribes. The document must exist.
   */
  watch(caller: Caller, id: string, options: WatchOptions): Promise<() => void>
  /** Returns one page of the operations on the tenant's documents, in order of arrival. */
  tenantLog(caller: Caller, options: TenantLogOptions): Promise<TenantLogAnswer>
  /** Compacts history on demand, in addition to automatic compaction. Store errors are propagated. */
  compact(options: FoldOptions): Promise<Folded>
  /** Rejects further changes from sessions and waits until earlier ones are stored. HTTP requests still work. */
  drainLive(): Promise<void>
  /** Rejects new writes and waits for those in progress. The store stays open. */
  drain(): Promise<void>
}
