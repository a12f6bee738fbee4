/** The public types of the HTTP client. The JSON formats are described in `docs/guides/http-api.md`. */
import type { JsonValue, Path, RichDocument } from '@joinery/core'
import type { DocumentType, LaterType, Operation } from '@joinery/sync'
import type { ClientError, Problem } from './errors.ts'

export type { DocumentType, Operation }

/** The document metadata that the server includes in every response. */
export interface DocumentState {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: DocumentType
  /** The document's version on the server, which increases with each stored change. */
  readonly version: number
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
  /** Identifies the server's store. Versions from different stores cannot be compared. */
  readonly storeId: string
}

/** A document's content at one version. */
export interface DocumentValue extends DocumentState {
  /** The document's content as JSON. */
  readonly value: JsonValue
  /** Ids of the elements of an `rga` or `text`. */
  readonly ids?: readonly string[]
}

/** One page of a tenant's documents. */
export interface DocumentPage {
  /** The metadata of the documents on this page, without their content. */
  readonly documents: readonly DocumentState[]
  /** Pass this to `list` to get the next page. Absent on the last page. */
  readonly cursor?: string
}

/** An operation from a document's log, with its author and time. */
export interface LoggedOperation {
  /** The document's version after this change. */
  readonly version: number
  /** The name of the node that sent the operation. */
  readonly node: string
  /** When the server stored the operation, as an RFC 3339 timestamp. */
  readonly time: string
  /** The operation, in the format of the HTTP API. */
  readonly op: Operation
}

/** One page of a document's operation log. */
export interface LogPage extends DocumentState {
  /** The operations on this page, oldest first. */
  readonly ops: readonly LoggedOperation[]
  /** Pass this as `since` to get the next page. Absent on the last page. */
  readonly next?: number
}

/** The optimistic view of a document: the last known server value with all queued requests applied. */
export interface View {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: DocumentType
  /** The document's content, including the effects of queued requests. */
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
  /** Identifies the request for `retry` and `discard`. */
  readonly handle: number
  /** The id of the document that the request was for. */
  readonly id: string
  /** Whether the request wrote a whole value, applied operations, or deleted the document. */
  readonly kind: 'put' | 'ops' | 'remove'
  /** The document type that the request named. */
  readonly type?: DocumentType
  /** The value of a `put` request. */
  readonly value?: JsonValue
  /** The operations of an `ops` request. */
  readonly ops?: readonly Operation[]
  /** When the request was refused, in milliseconds since 1970. */
  readonly atMs: number
  /** The server's error response. */
  readonly problem: Problem
}

/** Refused requests are kept until they are retried or discarded, and count against the queue limits. */
export interface RefusedRequests {
  /** Returns the refused requests that are still kept. */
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

/** The state of an HTTP client's queue and connection. */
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

/** A format in which the server reads and writes rich text. */
export type RichTextFormat = 'markdown' | 'html' | 'prosemirror'

/** A rich text at one version of its document. */
export interface RichTextValue<F extends RichTextFormat = RichTextFormat> extends DocumentState {
  /** The location of the rich text in its document. */
  readonly path: Path
  /** The format of `value`. */
  readonly format: F
  /** The content: a JSON tree for `prosemirror`, and otherwise a string. */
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

/** A client of the HTTP API that queues writes locally and sends them when the server is reachable. */
export interface HttpClient {
  /**
   * Queues a full value that creates or overwrites the document. What others write after this call stays. Resolves once
   * the request is stored locally.
   */
  put(id: string, type: DocumentType | LaterType, value: JsonValue): Promise<Mutation>
  /** Queues the deletion of a document. */
  remove(id: string): Promise<Mutation>
  /**
   * Queues operations, updates `view` immediately, and resolves once they are stored
   * locally. List and text positions refer to the current view. Throws `CLIENT_OP_INVALID` or `CLIENT_QUEUE_FULL`.
   *
   * Inside a `doc` or `ormap`, the view cannot preview operations that name an element id. Later positions do count
   * them, so wait for `saved()` before taking an index from the view.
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
  /** The current state of the queue and the connection. */
  readonly status: ClientStatus
  /** The requests that the server has permanently refused. */
  readonly refused: RefusedRequests
  /** Calls the listener whenever a view or the status changes. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void
  /** Aborts in-flight requests and closes the queue. Unsent requests stay queued. */
  close(): Promise<void>
}
