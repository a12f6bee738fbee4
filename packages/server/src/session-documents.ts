/** The interfaces through which live sessions access documents and document lists. */
import type {
  HostedList,
  ListedValue,
  ListQuery,
  Opened,
  PlainValue,
  Principal,
  Scheduler,
  SessionLimits,
  SessionRefusal,
  Snippet,
  Subscribe,
  TellDocuments,
} from '@joinery/sync'
import type { Caller, PolicyDoor } from './types.ts'

/** Serves documents to sync sessions. */
export interface SessionDocuments {
  /** The limits in effect for sync connections. */
  readonly limits: SessionLimits
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** The number of documents with subscribers. */
  readonly size: number
  /** The number of changes waiting to be stored. */
  readonly waiting: number
  /** The size in bytes of the snapshots and updates cached for catch-up. */
  readonly transferBytes: number
  /** The total size of presence data across all documents. */
  readonly presenceBytes: number
  /** Opens a document for a session. Throws `SessionRefusal`. */
  open(caller: Caller, request: Pick<Subscribe, 'id' | 'type' | 'actor' | 'from'>): Promise<Opened>
  /** Returns a refusal unless the policy lets the caller subscribe to a document. */
  refusal(caller: Caller, id: string, door: PolicyDoor): Promise<SessionRefusal | undefined>
}

/** Sends clients a live list of the documents that they may open. */
export interface DocumentLists {
  /** Sends the list through `tell`, and then its updates until the result is stopped. */
  list(tenant: string, principal: () => Principal | undefined, tell: TellDocuments): HostedList
  /** Re-evaluates the policy for all open lists. */
  review(): void
}

/** A request to list the documents whose ids begin with a prefix. */
export interface ListRequest {
  readonly prefix: string
  readonly query: ListQuery
  /** The cursor returned with the previous page. Used only by `read`, not by live lists. */
  readonly cursor?: string | undefined
}

export interface ListAnswer<Value extends ListedValue = PlainValue> {
  readonly items: readonly { readonly id: string; readonly fields: Readonly<Record<string, Value>> }[]
  /** The cursor for the next page. Absent on the last page. */
  readonly cursor?: string
}

/** Serves filtered and sorted lists of documents, with the values of selected fields. */
export interface DocumentCollections {
  /** Reads a page of the current list. Values are arrays only if the query has `arrays`. Throws `SessionRefusal`. */
  read(caller: Caller, request: ListRequest): Promise<ListAnswer>
  /** Resolves once the list can be sent. Throws `SessionRefusal`. */
  open(principal: Principal, request: ListRequest): Promise<Opened>
  /** Re-evaluates the policy for all open lists. */
  review(): void
}

/** One page of the documents that a search has found. */
export interface SearchAnswer {
  /** The matches in order, each with the passages that matched. */
  readonly items: readonly (ListAnswer<ListedValue>['items'][number] & { readonly snippets: readonly Snippet[] })[]
  /** The number of matches that the caller may read. */
  readonly total: number
  /** False if there may be more matches than `total`. */
  readonly isTotalExact: boolean
}

/** Serves the lists whose query has `search`. */
export interface DocumentSearch extends Pick<DocumentCollections, 'open' | 'review'> {
  /** Returns the matches after the first `offset`. Throws `SessionRefusal`. */
  read(caller: Caller, request: Omit<ListRequest, 'cursor'>, offset?: number): Promise<SearchAnswer>
}
