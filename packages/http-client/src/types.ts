/** The public types of the HTTP client. The JSON formats are described in `docs/guides/http-api.md`. */
import type { JsonValue, Path, RichDocument } from '@joinery/core'
import type { DocumentType, LaterType, Operation } from '@joinery/sync'
import type { ClientError, Problem } from './errors.ts'

export type { DocumentType, Operation }

/** The document metadata that the server includes in every response. */
export interface DocumentState {
  readonly id: string
  readonly type: DocumentType
  readonly version: number
  readonly incarnation: string
  readonly storeId: string
}

export interface DocumentValue extends DocumentState {
  readonly value: JsonValue
  /** Ids of the elements of an `rga` or `text`. */
  readonly ids?: readonly string[]
}

export interface DocumentPage {
  readonly documents: readonly DocumentState[]
  /** Pass this to `list` to get the next page. Absent on the last page. */
  readonly cursor?: string
}

export interface LoggedOperation {
  readonly version: number
  readonly node: string
  readonly time: string
  readonly op: Operation
}

export interface LogPage extends DocumentState {
  readonly ops: readonly LoggedOperation[]
  /** Pass this as `since` to get the next page. Absent on the last page. */
  readonly next?: number
}

/** The optimistic view of a document: the last known server value with all queued requests applied. */
export interface View {
  readonly id: string
  readonly type: DocumentType
  readonly value: JsonValue
  /** The version of the last known server value, or 0 if none has been received. */
  readonly version: number
  /** The number of operations in the view that the server has not accepted yet. */
  readonly pending: number
}

/** The result of `pull`. */
export interface Pulled extends DocumentValue {
  /** Operations by other nodes since the previous `get` or `pull`, oldest first. */
  readonly ops: readonly LoggedOperation[]
  /** True if `ops` is incomplete, because there were too many or the log no longer goes back far enough. */
  readonly truncated: boolean
  /** If the previous version is no longer valid, the server's error code, such as `STORE_MISMATCH`. */
  readonly reset?: string
  /** The server's value with the locally queued requests applied. */
  readonly view: JsonValue
}

/** A write that is stored in the local queue and sent in the background. */
export interface Mutation {
  /** Identifies the request in `refused`. Stable across restarts. */
  readonly handle: number
  /**
   * Resolves when the server has stored the request. Rejects with `CLIENT_REFUSED` if the server refuses it, or with
   * `CLIENT_CLOSED` if the client closes first, in which case the request stays queued.
   */
  saved(): Promise<DocumentState>
}

/** A request that the server has permanently refused. */
export interface RefusedRequest {
  readonly handle: number
  readonly id: string
  readonly kind: 'put' | 'ops' | 'remove'
  readonly type?: DocumentType
  readonly value?: JsonValue
  readonly ops?: readonly Operation[]
  /** When the request was refused, in milliseconds since 1970. */
  readonly atMs: number
  readonly problem: Problem
}

/** Refused requests are kept until they are retried or discarded, and count against the queue limits. */
export interface RefusedRequests {
  list(): readonly RefusedRequest[]
  /**
   * Requeues a refused request against the current document state. Resolves once the request is stored locally. Throws
   * `CLIENT_NOT_REFUSED`, or `CLIENT_UNRESOLVED` if the request refers to elements that never reached the server.
   */
  retry(handle: number): Promise<Mutation>
  /** Discards a refused request. Throws `CLIENT_NOT_REFUSED` for an unknown handle. */
  discard(handle: number): Promise<void>
  /** Returns all refused requests as a JSON string, for safekeeping. */
  export(): string
}

export interface ClientStatus {
  /** The number of queued operations. */
  readonly pending: number
  /** The number of refused requests. */
  readonly refused: number
  /** Whether the server responded to the last request. Undefined before the first request. */
  readonly online: boolean | undefined
  /** The most recent error. Cleared when a request succeeds. */
  readonly lastError: ClientError | undefined
}

export type RichTextFormat = 'markdown' | 'html' | 'prosemirror'

/** A rich text at one version of its document. */
export interface RichTextValue<F extends RichTextFormat = RichTextFormat> extends DocumentState {
  readonly path: Path
  readonly format: F
  readonly value: F extends 'prosemirror' ? RichDocument : string
}

/**
 * Requests that bypass the queue. Their effects appear in `view` after the next `get` or `pull`. They throw
 * `CLIENT_OFFLINE` or `CLIENT_REFUSED`. Kept separate from `HttpClient`, which applications may implement.
 */
export interface ContentRequests {
  /** Fetches the server's value, adding an `$id` property to each record in a list. */
  getRecords(id: string): Promise<DocumentValue>
  /** Reads the rich text at `path`, which is a field name followed by keys, indices or ids. */
  getRichText<F extends RichTextFormat>(id: string, path: Path, format: F): Promise<RichTextValue<F>>
  /** Writes the difference between `read` and `value`. Edits that others have made since the read are preserved. */
  setRichText<F extends RichTextFormat>(
    read: RichTextValue<F>,
    value: RichTextValue<F>['value'],
  ): Promise<DocumentState>
  /** Restores the content of an earlier version as a new version. Does not wait for queued writes. */
  restore(id: string, version: number): Promise<DocumentValue>
}

export interface HttpClient {
  /** Queues a full value that creates or overwrites the document. Resolves once the request is stored locally. */
  put(id: string, type: DocumentType | LaterType, value: JsonValue): Promise<Mutation>
  /** Queues the deletion of a document. */
  remove(id: string): Promise<Mutation>
  /**
   * Queues operations (`docs/guides/http-api.md`), updates `view` immediately, and resolves once they are stored
   * locally. List and text positions refer to the current view. Throws `CLIENT_OP_INVALID` or `CLIENT_QUEUE_FULL`.
   */
  pushOps(id: string, type: DocumentType | LaterType, ops: readonly Operation[]): Promise<Mutation>
  /** Fetches the server's value. Throws `CLIENT_OFFLINE`, or `CLIENT_REFUSED` if the document does not exist. */
  get(id: string): Promise<DocumentValue>
  /** Returns one page of the document list. */
  list(options?: { readonly prefix?: string; readonly cursor?: string; readonly limit?: number }): Promise<DocumentPage>
  /** Flushes the queue, then fetches the value and other nodes' operations since the last `get` or `pull`. */
  pull(id: string): Promise<Pulled>
  /** Returns one page of the operations after version `since`. */
  log(id: string, options?: { readonly since?: number; readonly limit?: number }): Promise<LogPage>
  /** Returns the last known value with queued requests applied, or undefined for an unknown or deleted document. */
  view(id: string): View | undefined
  /** Waits until the server has all currently queued requests (for `id`, if given). Rejects like `Mutation.saved`. */
  saved(id?: string): Promise<void>
  /** Sends queued requests now. Resolves with the status once the queue is empty or an attempt has failed. */
  flush(): Promise<ClientStatus>
  readonly status: ClientStatus
  readonly refused: RefusedRequests
  /** Calls the listener whenever a view or the status changes. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void
  /** Aborts in-flight requests and closes the queue. Unsent requests stay queued. */
  close(): Promise<void>
}
