/** What every interface of the server calls. Refusals are thrown as `ServerError`. */

import type { Scope } from '@joinery/storage/archive'
import type { StoreError } from '@joinery/sync'
import type { AccessLease } from './access/lease.ts'
import type { SignOuts } from './access/sign-outs.ts'
import type { Once } from './api/once.ts'
import type { DAMAGE, DamageControl } from './damage/control.ts'
import type { DocumentFiles } from './files.ts'
import type { DocumentHistory } from './history.ts'
import type { People } from './people.ts'
import type { TenantQuotas } from './quotas.ts'
import type { DocumentCollections, DocumentLists, SessionDocuments } from './session-documents.ts'
import type { DocumentAccess, DocumentInvitations, TenantAccess } from './sharing.ts'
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
import type { DocumentVersions } from './versions.ts'
import type { TenantWebhooks } from './webhooks.ts'

export interface FoldOptions {
  /** Which documents; all when left out. */
  readonly scope: Scope
  /** Versions of each document that stay in the log. */
  readonly keepVersions: number
  /** Called after each document. */
  readonly onProgress?: (progress: Folded) => void
  /** Stops at the next document. */
  readonly signal?: AbortSignal
}

export interface Folded {
  /** Documents examined. */
  readonly documents: number
  /** Documents whose history was compacted. */
  readonly folded: number
}

/** Documents in memory. */
export interface Resident {
  readonly documents: number
  readonly bytes: number
  /** The same bytes by type of document. */
  readonly bytesByType?: () => ReadonlyMap<DocumentType, number>
}

/** Pending work. */
export interface Backlog {
  /** Reads and writes that wait for the lock of a document, or hold it. */
  readonly tasks: number
  /** Compactions that wait, or are in progress. */
  readonly compactions: number
}

export interface DocumentService {
  readonly access?: DocumentAccess
  readonly invitations?: DocumentInvitations
  /** Absent where the host keeps no rules. */
  readonly rules?: TenantAccess | undefined
  readonly people?: People
  /** Tokens that were taken back before their end. */
  readonly signOuts?: SignOuts | undefined
  /** @internal Absent where no other server can change keys, rules and sign-outs. */
  readonly lease?: AccessLease | undefined
  /** @internal */
  readonly once?: Once
  /** Absent where sessions are not told which documents they may open. */
  readonly lists?: DocumentLists
  /** Absent where sessions get no lists with fields. */
  readonly collections?: DocumentCollections
  readonly history?: DocumentHistory
  /** Absent where no version outlives the log. */
  readonly versions?: DocumentVersions | undefined
  /** Absent where the host keeps no files. */
  readonly files?: DocumentFiles | undefined
  /** Absent where the host limits no tenant. */
  readonly quotas?: TenantQuotas | undefined
  /** Absent where the host sends no events. */
  readonly webhooks?: TenantWebhooks | undefined
  readonly resident: Resident
  readonly backlog: Backlog
  /** Scope of every version. */
  readonly storeId: string
  readonly [DAMAGE]?: DamageControl
  /** Why the store has to be opened again before it accepts writes; undefined while it works. */
  readonly storeLost: StoreError | undefined
  /** Why the store accepts no writes for now; undefined while it has room. */
  readonly storeFull?: StoreError | undefined
  /** Why the audit log cannot be written; undefined while it works. */
  readonly auditFailure?: Error | undefined
  readonly live: SessionDocuments
  /** Creates or overwrites a document. `created` tells which. */
  put(caller: Caller, id: string, request: PutRequest): Promise<PutAnswer>
  get(caller: Caller, id: string, options?: GetOptions): Promise<DocumentValue>
  /** Ends the current incarnation. */
  remove(
    caller: Caller,
    id: string,
    idempotency?: Idempotency,
    options?: { readonly precondition?: Precondition | undefined },
  ): Promise<DocumentState>
  list(caller: Caller, options: DocumentListOptions): Promise<DocumentListAnswer>
  ops(caller: Caller, id: string, request: OpsRequest): Promise<OpsAnswer>
  /** With `waitMs`, an empty answer is delayed until there are operations, or the time is over. */
  log(caller: Caller, id: string, options: LogOptions): Promise<LogAnswer>
  /**
   * Reports the current value, or what changed since a version, and then every change. Returns a function that ends this. The document has to exist.
   */
  watch(caller: Caller, id: string, options: WatchOptions): Promise<() => void>
  tenantLog(caller: Caller, options: TenantLogOptions): Promise<TenantLogAnswer>
  /** Compacts history beyond what is done automatically. Throws errors of the store. */
  compact(options: FoldOptions): Promise<Folded>
  /** Refuses changes of sessions from now on, and waits until earlier ones are stored. Requests are still served. */
  drainLive(): Promise<void>
  /** Refuses writes from now on, and waits for those in progress. The store stays open. */
  drain(): Promise<void>
}
