/** Request and response types for documents. Rejected requests throw `ServerError`. */
import type { Doc, JsonValue } from '@joinery/core'
import type { DocumentType, Operation, Principal, RefusalCode } from '@joinery/sync'

export type { DocumentType, Operation }

/** The identity behind a request. */
export type Caller = Principal

/** The interface through which a request arrived: plain HTTP, an HTTP event stream or a live session. */
export type PolicyDoor = 'http' | 'stream' | 'session'

/** A request's idempotency key and a hash of its body, which make retries safe. */
export interface Idempotency {
  /** The idempotency key, which the caller repeats in each retry. */
  readonly key: string
  /** A hash of the request, which detects the reuse of a key for a different request. */
  readonly bodyHash: string
  /** How long to keep the response. Set only for keys that a server generated. */
  readonly keptMs?: number
}

/** The metadata included in every response about a document. */
export interface DocumentState {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: DocumentType
  /** Increases by one per stored change, and keeps counting if the document is deleted and recreated. */
  readonly version: number
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
  /** Identifies the server's store. Versions from different stores cannot be compared. */
  readonly storeId: string
}

/** A run of element ids with consecutive counters: the first id and the run's length. */
export type IdRun = readonly [first: string, count: number]

/** A document's content at one version. */
export interface DocumentValue extends DocumentState {
  /** The document's content as JSON. */
  readonly value: JsonValue
  /** The element ids of an `rga` or `text` document, if requested. */
  readonly idRuns?: readonly IdRun[]
  /** `idRuns` expanded into individual ids. Slow for large documents. */
  readonly ids?: readonly string[]
  /** The base64-encoded document for `Doc.load`, if requested. */
  readonly bytes?: string
}

/** The operations of JSON Patch (RFC 6902) that the server generates. */
export type JsonPatchOperation =
  | { readonly op: 'add' | 'replace'; readonly path: string; readonly value: JsonValue }
  | { readonly op: 'remove'; readonly path: string }

/** One change to a value: a JSON Patch operation, or a splice of a text or list. */
export type ValueChange =
  | JsonPatchOperation
  | {
      readonly op: 'splice'
      readonly path: string
      readonly index: number
      readonly count: number
      readonly value?: JsonValue
      /** The ids of the inserted elements, if the document is a list or text. */
      readonly idRuns?: readonly IdRun[]
    }

/** An operation from a document's log, with its author and time. */
export interface LoggedOperation {
  /** The document's version after this change. */
  readonly version: number
  /** The name of the node that sent the operation. */
  readonly node: string
  /** An RFC 3339 timestamp with millisecond precision. */
  readonly time: string
  /** The operation, in the format of the HTTP API. */
  readonly op: Operation
}

/** An operation in the log of a whole tenant. */
export interface TenantOperation extends LoggedOperation {
  /** The id of the document that the operation changed. */
  readonly id: string
  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  readonly incarnation: string
  /** The position in the tenant's log. Pass it as `since` to read the operations after this one. */
  readonly position: number
}

/** The version that a caller has, with the store and incarnation that it belongs to. */
export interface Since {
  /** The last version that the caller has seen, or 0 for none. */
  readonly version: number
  /** The `storeId` that came with the version. Lets the server detect a restored or replaced store. */
  readonly storeId?: string | undefined
  /** The `incarnation` that came with the version. Lets the server detect a recreated document. */
  readonly incarnation?: string | undefined
}

/** Checks a document before a write, and throws to reject it. `current` is undefined if there is no document. */
export type Precondition = (current: DocumentState | undefined) => void

/** What a caller that queues its writes says anew with each attempt. */
export interface QueueOptions {
  /** Holds this version, unless it is 0, and that of the response, in place of those that the caller held before. */
  readonly holdsFrom?: number | undefined
  /** The caller's clock when it sent the request. `madeAtMs` is corrected by the difference from the server's. */
  readonly sentAtMs?: number | undefined
}

/** A request to create a document or replace its whole value. */
export interface PutRequest extends QueueOptions {
  /** The document's type. A document that does not exist yet is created with it. */
  readonly type: DocumentType
  /** The new content as JSON. */
  readonly value: JsonValue
  /** When the value was written, in milliseconds since 1970. What others have written since then stays. */
  readonly madeAtMs?: number | undefined
  /** With `madeAtMs`, a version that the value replaces whatever the clocks say. */
  readonly since?: Since | undefined
  /** With `madeAtMs`, names a sequence of the caller's requests. The value replaces the earlier ones. */
  readonly branch?: string | undefined
  /** A description of the change, shown in the document's history. */
  readonly message?: string | undefined
  /** Makes a retry return the first response instead of writing again. */
  readonly idempotency?: Idempotency | undefined
  /** A condition that the document must meet, or the write is refused. */
  readonly precondition?: Precondition | undefined
}

/** A request to apply operations to a document. */
export interface OpsRequest extends QueueOptions {
  /** The document's type. A document that does not exist yet is created with it. */
  readonly type: DocumentType
  /** The version that the caller had seen when it made the operations. */
  readonly since: Since
  /** Names a sequence of the caller's requests. The operations have also seen the earlier requests of that name. */
  readonly branch?: string | undefined
  /** Keeps `since` from being compacted for 30 days, in place of the version that the branch held before. */
  readonly hold?: boolean | undefined
  /** When all operations were made, or each, in milliseconds since 1970, to decide conflicts. At most now. */
  readonly madeAtMs?: number | readonly number[] | undefined
  /** The operations to apply, in order. May be empty, to fetch only what is new. */
  readonly ops: readonly Operation[]
  /** A description of the change, shown in the document's history. */
  readonly message?: string | undefined
  /** Omits the snapshot from the response. */
  readonly withoutSnapshot?: boolean | undefined
  /** Includes element ids in the response. */
  readonly withIds?: boolean | undefined
  /** The version that the caller has. If it is still current, the response has `changes` instead of `snapshot`. */
  readonly changesFrom?: number | undefined
  /** Makes a retry return the first response instead of writing again. */
  readonly idempotency?: Idempotency | undefined
  /** A condition that the document must meet, or the write is refused. */
  readonly precondition?: Precondition | undefined
}

/** The state of a document after a request's operations, with what other nodes have done meanwhile. */
export interface OpsAnswer extends DocumentState {
  /** The earlier version to which a request with `madeAtMs` and no `since` was applied. */
  readonly since?: number
  /** The document's value after the operations. Absent with `withoutSnapshot`, or if `changes` is set. */
  readonly snapshot?: JsonValue
  /** The element ids of an `rga` or `text` document, if `withIds` was set. */
  readonly idRuns?: readonly IdRun[]
  /** `idRuns` expanded into individual ids. Slow for large documents. */
  readonly ids?: readonly string[]
  /** The ids of the records and nodes created by `create` operations, in request order. */
  readonly createdIds?: readonly string[]
  /** The steps that turn the value at version `from` into the current value. */
  readonly changes?: { readonly from: number; readonly steps: readonly ValueChange[] }
  /** Other nodes' operations after `since`, oldest first. At most one page. */
  readonly ops: readonly LoggedOperation[]
  /** True if more operations follow `ops`, or if `since` is older than the retained history. */
  readonly truncated: boolean
}

/** One page of a document's operation log. */
export interface LogAnswer extends DocumentState {
  /** The operations on this page, oldest first. */
  readonly ops: readonly LoggedOperation[]
  /** Pass this as `since` to get the next page. Absent on the last page. */
  readonly next?: number
}

/** Selects a page of a document's log. */
export interface LogOptions {
  /** Only operations after this version are returned. */
  readonly since: Since
  /** The maximum number of results on the page. */
  readonly limit: number
  /** How long to wait for new operations if there are none yet. */
  readonly waitMs?: number | undefined
  /** Cancels the wait for new operations. */
  readonly signal?: AbortSignal | undefined
}

/** Selects the version and form in which a document is read. */
export interface GetOptions extends Pick<QueueOptions, 'holdsFrom'> {
  /** Includes element ids in the response. */
  readonly ids?: boolean | undefined
  /** Includes the encoded document, which `Doc.load` can read. */
  readonly bytes?: boolean | undefined
  /** Adds an `$id` member to each record in a list. */
  readonly recordIds?: boolean | undefined
  /** Returns only the rich text at `path` (a field, then keys, indices or ids), converted to `format`. */
  readonly richText?:
    | { readonly path: readonly (string | number)[]; readonly format: 'markdown' | 'html' | 'prosemirror' }
    | undefined
  /** Computes the value from the document, which must not be modified. @internal */
  readonly render?: (doc: Doc, state: DocumentState) => Promise<JsonValue>
  /** Reads the document as it was at this earlier version. */
  readonly version?: number | undefined
}

/** Selects a page of a tenant's documents. */
export interface DocumentListOptions {
  /** Lists only ids that start with this. */
  readonly prefix?: string | undefined
  /** The `cursor` of the previous page. */
  readonly cursor?: string | undefined
  /** The maximum number of results on the page. */
  readonly limit: number
}

/** One page of a tenant's documents. */
export interface DocumentListAnswer {
  /** The metadata of the documents, without their content. */
  readonly documents: readonly DocumentState[]
  /** Absent on the last page. */
  readonly cursor?: string
}

/** Selects a page of a tenant's log. */
export interface TenantLogOptions {
  /** Only operations after this position are returned. */
  readonly since: number
  /** The maximum number of results on the page. */
  readonly limit: number
}

/** One page of the operations on all documents of a tenant. */
export interface TenantLogAnswer {
  /** Identifies the server's store. */
  readonly storeId: string
  /** The operations in order of arrival. */
  readonly ops: readonly TenantOperation[]
  /** Pass this as `since` to get the next page. Absent on the last page. */
  readonly next?: number
}

export type ValueEvent =
  | { readonly kind: 'snapshot'; readonly value: DocumentValue }
  | {
      readonly kind: 'patch'
      readonly from: number
      readonly value: DocumentValue
      readonly patch: readonly JsonPatchOperation[]
    }
  /** The document was deleted, or can no longer be watched. */
  | { readonly kind: 'end'; readonly code: RefusalCode }

/** The starting point and listener for watching a document's value. */
export interface WatchOptions {
  /** The version that the caller already has. */
  readonly since?: Since | undefined
  /** Called with each event of the watched document. */
  readonly onEvent: (event: ValueEvent) => void
}

/** The value as the caller wrote it, and whether the write created the document. */
export interface PutAnswer extends DocumentValue {
  /** The earlier version to which a request with `madeAtMs` was applied. */
  readonly since?: number
  /** True if the document did not exist before. */
  readonly created: boolean
}
