/** Requests and answers about documents. Refusals are thrown as `ServerError`. */
import type { JsonValue } from '@joinery/core'
import type { DocumentType, Operation, Principal, RefusalCode } from '@joinery/sync'

export type { DocumentType, Operation }

/** Who makes a request. */
export type Caller = Principal

/** How a request came: one over HTTP that is answered once, a stream of events over HTTP, or a live session. */
export type PolicyDoor = 'http' | 'stream' | 'session'

/** Makes a retry safe: the key of the request and a hash of its body. */
export interface Idempotency {
  readonly key: string
  readonly bodyHash: string
  /** How long the answer is kept, if the key was made by a server. */
  readonly keptMs?: number
}

/** Part of every answer about a document. */
export interface DocumentState {
  readonly id: string
  readonly type: DocumentType
  /** Grows by one per stored change, also across deletion and new creation. */
  readonly version: number
  readonly incarnation: string
  readonly storeId: string
}

/** Elements with consecutive counters: the first id, and their number. */
export type IdRun = readonly [first: string, count: number]

export interface DocumentValue extends DocumentState {
  readonly value: JsonValue
  /** Ids of the elements, for `rga` and `text` when asked for. */
  readonly idRuns?: readonly IdRun[]
  /** The same ids one by one, which takes long for large documents. */
  readonly ids?: readonly string[]
  /** The whole document for `Doc.load`, base64, when asked for. */
  readonly bytes?: string
}

export type JsonPatchOperation =
  | { readonly op: 'add' | 'replace'; readonly path: string; readonly value: JsonValue }
  | { readonly op: 'remove'; readonly path: string }

/** A step from one value to the next: an operation of JSON Patch, or the replacement of a part of a text or list. */
export type ValueChange =
  | JsonPatchOperation
  | {
      readonly op: 'splice'
      readonly path: string
      readonly index: number
      readonly count: number
      readonly value?: JsonValue
      /** Of the new elements, in a document that is a list or text. */
      readonly idRuns?: readonly IdRun[]
    }

export interface LoggedOperation {
  readonly version: number
  readonly node: string
  /** RFC 3339, milliseconds. */
  readonly time: string
  readonly op: Operation
}

export interface TenantOperation extends LoggedOperation {
  readonly id: string
  readonly incarnation: string
  /** Position in the tenant's log: the `since` of the next page. */
  readonly position: number
}

/** The version that a caller has, with the store and incarnation that it belongs to. */
export interface Since {
  readonly version: number
  readonly storeId?: string | undefined
  readonly incarnation?: string | undefined
}

/** Checks the current document before a write, and throws to refuse the write. The document is undefined if it does not exist. */
export type Precondition = (current: DocumentState | undefined) => void

export interface PutRequest {
  readonly type: DocumentType
  readonly value: JsonValue
  /** Why, for the history. */
  readonly message?: string | undefined
  readonly idempotency?: Idempotency | undefined
  readonly precondition?: Precondition | undefined
}

export interface OpsRequest {
  readonly type: DocumentType
  readonly since: Since
  readonly ops: readonly Operation[]
  /** Why, for the history. */
  readonly message?: string | undefined
  /** Leave the snapshot out of the answer. */
  readonly withoutSnapshot?: boolean | undefined
  /** Show element ids in the answer. */
  readonly withIds?: boolean | undefined
  /** The version whose value the caller has. If there were no other writes since, the answer contains the changes instead of the snapshot. */
  readonly changesFrom?: number | undefined
  readonly idempotency?: Idempotency | undefined
  readonly precondition?: Precondition | undefined
}

export interface OpsAnswer extends DocumentState {
  readonly snapshot?: JsonValue
  readonly idRuns?: readonly IdRun[]
  /** The same ids one by one, which takes long for large documents. */
  readonly ids?: readonly string[]
  /** The ids of the records and nodes that `create` operations have made, in their order. */
  readonly createdIds?: readonly string[]
  /** The steps from the value at a version to the current value. */
  readonly changes?: { readonly from: number; readonly steps: readonly ValueChange[] }
  /** Operations of others after `since`, oldest first; at most one page. */
  readonly ops: readonly LoggedOperation[]
  /** True when there is more after the last of `ops`, or when `since` is older than the kept history. */
  readonly truncated: boolean
}

export interface LogAnswer extends DocumentState {
  readonly ops: readonly LoggedOperation[]
  /** The `since` of the next page; absent on the last. */
  readonly next?: number
}

export interface LogOptions {
  readonly since: Since
  readonly limit: number
  readonly waitMs?: number | undefined
  /** Ends the wait. */
  readonly signal?: AbortSignal | undefined
}

export interface GetOptions {
  /** Show element ids in the answer. */
  readonly ids?: boolean | undefined
  /** Add the document as `Doc.load` reads it. */
  readonly bytes?: boolean | undefined
  /** Give each record of a list its id, as the member `$id`. */
  readonly recordIds?: boolean | undefined
  /** Return only the rich text at a path (a field, then keys, indices or ids) as the value, in a format. */
  readonly richText?:
    | { readonly path: readonly (string | number)[]; readonly format: 'markdown' | 'html' | 'prosemirror' }
    | undefined
  /** An earlier version, as it was. */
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
  /** The `since` of the next page; absent on the last. */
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
  /** The document was deleted, or can no longer be followed. */
  | { readonly kind: 'end'; readonly code: RefusalCode }

export interface WatchOptions {
  /** The version that the caller has already. */
  readonly since?: Since | undefined
  readonly onEvent: (event: ValueEvent) => void
}

/** The value as the caller wrote it, and whether that created the document. */
export interface PutAnswer extends DocumentValue {
  readonly created: boolean
}
