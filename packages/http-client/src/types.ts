/** What goes in and out of a client. The JSON is that of `docs/guides/http-api.md`. */
import type { JsonValue, Path, RichDocument } from '@joinery/core'
import type { DocumentType, LaterType, Operation } from '@joinery/sync'
import type { ClientError, Problem } from './errors.ts'

export type { DocumentType, Operation }

/** What the server says about a document with every answer. */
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
  /** Hand it to the next `list`; absent on the last page. */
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
  /** The `since` of the next page; absent on the last. */
  readonly next?: number
}

/** A document as this client has it: the last known value of the server with everything queued applied to it. */
export interface View {
  readonly id: string
  readonly type: DocumentType
  readonly value: JsonValue
  /** Version of the last known value; 0 when the server's value was never seen. */
  readonly version: number
  /** Operations in it that the server has not accepted yet. */
  readonly pending: number
}

/** What `pull` answers. */
export interface Pulled extends DocumentValue {
  /** What other nodes did after the value that `get` or `pull` answered last, oldest first. */
  readonly ops: readonly LoggedOperation[]
  /** `ops` is not all of it: too many, or the log no longer reaches back so far. */
  readonly truncated: boolean
  /** Why the earlier version counted for nothing: the server's code, such as `STORE_MISMATCH`. */
  readonly reset?: string
  /** The value with what is still queued here. */
  readonly view: JsonValue
}

/** A request that is durable here. It is sent in the background. */
export interface Mutation {
  /** Names the request in `refused`, also after a restart. */
  readonly handle: number
  /**
   * Resolves when the server has stored it. Rejects with `CLIENT_REFUSED` when it will not, and `CLIENT_CLOSED` when the
   * client closes first; the request then stays queued.
   */
  saved(): Promise<DocumentState>
}

/** A request that the server will not take. */
export interface RefusedRequest {
  readonly handle: number
  readonly id: string
  readonly kind: 'put' | 'ops' | 'remove'
  readonly type?: DocumentType
  readonly value?: JsonValue
  readonly ops?: readonly Operation[]
  /** When it was set aside, milliseconds since 1970. */
  readonly atMs: number
  readonly problem: Problem
}

/** Refused requests, each kept until the application decides. They count against the bound of the queue. */
export interface RefusedRequests {
  list(): readonly RefusedRequest[]
  /**
   * Queues one again, behind all others and on the state known now. Durable when it resolves. Throws
   * `CLIENT_NOT_REFUSED`, and `CLIENT_UNRESOLVED` when it names elements that never reached the server.
   */
  retry(handle: number): Promise<Mutation>
  /** Drops one. Throws `CLIENT_NOT_REFUSED`. */
  discard(handle: number): Promise<void>
  /** All of them as JSON text, to be kept elsewhere. */
  export(): string
}

export interface ClientStatus {
  /** Operations that are queued. */
  readonly pending: number
  /** Requests that were refused. */
  readonly refused: number
  /** Whether the last request got an answer from the server; undefined before the first. */
  readonly online: boolean | undefined
  /** What went wrong last; absent once a request succeeded after it. */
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
 * Requests that are sent at once instead of queued, and show in `view` after the next `get` or `pull`. They throw
 * `CLIENT_OFFLINE` and `CLIENT_REFUSED`. They are apart from `HttpClient`, which programs may implement.
 */
export interface ContentRequests {
  /** Reads the server's value, in which each record of a list has its id as the member `$id`. */
  getRecords(id: string): Promise<DocumentValue>
  /** Reads the rich text at a path: a field, then keys, indices or ids. */
  getRichText<F extends RichTextFormat>(id: string, path: Path, format: F): Promise<RichTextValue<F>>
  /** Writes the difference between a text that was read and a new value. What others have typed since stays. */
  setRichText<F extends RichTextFormat>(
    read: RichTextValue<F>,
    value: RichTextValue<F>['value'],
  ): Promise<DocumentState>
  /** Makes a document what it was at an earlier version, as a new version, without waiting for queued writes. */
  restore(id: string, version: number): Promise<DocumentValue>
}

export interface HttpClient {
  /** Queues a whole value: creates the document or overwrites what is there when it arrives. Durable when it resolves. */
  put(id: string, type: DocumentType | LaterType, value: JsonValue): Promise<Mutation>
  /** Queues the deletion of a document. */
  remove(id: string): Promise<Mutation>
  /**
   * Queues operations (`docs/guides/http-api.md`) and shows them in `view` at once. Durable when it resolves. Positions in lists and
   * texts count in the view as of the call. Throws `CLIENT_OP_INVALID`, `CLIENT_QUEUE_FULL`.
   */
  pushOps(id: string, type: DocumentType | LaterType, ops: readonly Operation[]): Promise<Mutation>
  /** Reads the server's value. Throws `CLIENT_OFFLINE`, and `CLIENT_REFUSED` for what is not there. */
  get(id: string): Promise<DocumentValue>
  /** Lists documents, one page. */
  list(options?: { readonly prefix?: string; readonly cursor?: string; readonly limit?: number }): Promise<DocumentPage>
  /** Sends what is queued, then reads the value and what others did since the last `get` or `pull`. */
  pull(id: string): Promise<Pulled>
  /** Reads the operations after a version, one page. */
  log(id: string, options?: { readonly since?: number; readonly limit?: number }): Promise<LogPage>
  /** The last known value with everything queued on top; undefined for a document that is not known or was deleted. */
  view(id: string): View | undefined
  /** Resolves when the server has everything that is queued now, of one document or of all. Rejects as `Mutation.saved`. */
  saved(id?: string): Promise<void>
  /** Sends now. Resolves when nothing is queued any more, or an attempt has failed: the status tells. */
  flush(): Promise<ClientStatus>
  readonly status: ClientStatus
  readonly refused: RefusedRequests
  /** Calls back after every change of a view or of the status; answers what ends it. */
  subscribe(listener: () => void): () => void
  /** Ends what is under way and closes the queue; what was not sent stays in it. */
  close(): Promise<void>
}
