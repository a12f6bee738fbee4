/** Request and response types for documents. Rejected requests throw `ServerError`. */
import type { JsonValue } from '@joinery/core'
import type { DocumentType, Operation, Principal, RefusalCode } from '@joinery/sync'

export type { DocumentType, Operation }

/** The identity behind a request. */
export type Caller = Principal

/** The interface through which a request arrived: plain HTTP, an HTTP event stream or a live session. */
export type PolicyDoor = 'http' | 'stream' | 'session'

/** A request's idempotency key and a hash of its body, which make retries safe. */
export interface Idempotency {
  readonly key: string
  readonly bodyHash: string
  /** How long to keep the response. Set only for keys that a server generated. */
  readonly keptMs?: number
}

/** The metadata included in every response about a document. */
export interface DocumentState {
  readonly id: string
  readonly type: DocumentType
  /** Increases by one per stored change, and keeps counting if the document is deleted and recreated. */
  readonly version: number
  readonly incarnation: string
  readonly storeId: string
}

/** A run of element ids with consecutive counters: the first id and the run's length. */
export type IdRun = readonly [first: string, count: number]

export interface DocumentValue extends DocumentState {
  readonly value: JsonValue
  /** The element ids of an `rga` or `text` document, if requested. */
  readonly idRuns?: readonly IdRun[]
  /** `idRuns` expanded into individual ids. Slow for large documents. */
  readonly ids?: readonly string[]
  /** The base64-encoded document for `Doc.load`, if requested. */
  readonly bytes?: string
}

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

export interface LoggedOperation {
  readonly version: number
  readonly node: string
  /** An RFC 3339 timestamp with millisecond precision. */
  readonly time: string
  readonly op: Operation
}

export interface TenantOperation extends LoggedOperation {
  readonly id: string
  readonly incarnation: string
  /** The position in the tenant's log. Pass it as `since` to read the operations after this one. */
  readonly position: number
}

/** The version that a caller has, with the store and incarnation that it belongs to. */
export interface Since {
  readonly version: number
  readonly storeId?: string | undefined
  readonly incarnation?: string | undefined
}

/** Checks a document before a write, and throws to reject it. `current` is undefined if there is no document. */
export type Precondition = (current: DocumentState | undefined) => void

export interface PutRequest {
  readonly type: DocumentType
  readonly value: JsonValue
  /** A description of the change, shown in the document's history. */
  readonly message?: string | undefined
  readonly idempotency?: Idempotency | undefined
  readonly precondition?: Precondition | undefined
}

export interface OpsRequest {
  readonly type: DocumentType
  readonly since: Since
  readonly ops: readonly Operation[]
  /** A description of the change, shown in the document's history. */
  readonly message?: string | undefined
  /** Omits the snapshot from the response. */
  readonly withoutSnapshot?: boolean | undefined
  /** Includes element ids in the response. */
  readonly withIds?: boolean | undefined
  /** The version that the caller has. If it is still current, the response has `changes` instead of `snapshot`. */
  readonly changesFrom?: number | undefined
  readonly idempotency?: Idempotency | undefined
  readonly precondition?: Precondition | undefined
}

export interface OpsAnswer extends DocumentState {
  readonly snapshot?: JsonValue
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

export interface LogAnswer extends DocumentState {
  readonly ops: readonly LoggedOperation[]
  /** Pass this as `since` to get the next page. Absent on the last page. */
  readonly next?: number
}

export interface LogOptions {
  readonly since: Since
  readonly limit: number
  readonly waitMs?: number | undefined
  /** Cancels the wait for new operations. */
  readonly signal?: AbortSignal | undefined
}

export interface GetOptions {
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
  /** Reads the document as it was at this earlier version. */
  readonly version?: number | undefined
}

export interface DocumentListOptions {
  readonly prefix?: string | undefined
  readonly cursor?: string | undefined
  readonly limit: number
}

export interface DocumentListAnswer {
  readonly documents: readonly DocumentState[]
  /** Absent on the last page. */
  readonly cursor?: string
}

export interface TenantLogOptions {
  readonly since: number
  readonly limit: number
}

export interface TenantLogAnswer {
  readonly storeId: string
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

export interface WatchOptions {
  /** The version that the caller already has. */
  readonly since?: Since | undefined
  readonly onEvent: (event: ValueEvent) => void
}

/** The value as the caller wrote it, and whether the write created the document. */
export interface PutAnswer extends DocumentValue {
  readonly created: boolean
}
