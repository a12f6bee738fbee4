/** The public types of documents, which are stored and edited locally and synchronized with the server. */

import type { FieldSpecs, Fields, JsonOf, JsonValue, Path, RootFields, Schema, Seed, TypeTable } from '@joinery/core'
import type { KnownField } from '@joinery/core/internal'
import type { ClientError } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { Role } from '@joinery/sync'
import type { LiveDocEvent, RefusedEdit } from '../local/types.ts'
import type { DocPresence, Presence } from './presence-types.ts'

/** Options of `client.open`. */
export interface OpenOptions {
  /** The document's type on the server. Defaults to `doc`, which allows any fields. */
  readonly type?: string
  /**
   * Field types to decode beyond those in the schema, such as `allTypes`. Fields of other types are
   * kept unread. A document that has any is not compacted on this device, and its `snapshot()` throws.
   */
  readonly types?: TypeTable
  /**
   * Initial content, shown if the document does not exist yet (see `defineSeed` in `@joinery/core`). It is sent with
   * the first edit, and is not duplicated if several devices start from the same seed.
   */
  readonly seed?: Seed
}

/** The state of a document's subscription to the server. */
export type DocConnection =
  /** Online, and catching up. */
  | 'connecting'
  /** Remote changes arrive as soon as the server stores them. */
  | 'live'
  /** No connection: edits are kept and sent later. */
  | 'offline'
  /** The server has refused the document or one of its edits. See `refused` and `status.lastError`. */
  | 'refused'

/** How far a document and its local edits have been stored and synchronized. */
export interface DocStatus {
  /** Whether the document is currently being kept in sync with the server. */
  readonly connection: DocConnection
  /**
   * False if there is no local copy and the server has not yet reported whether the document exists, as when a link is
   * first opened offline. Do not present the document as empty in that case. Valid once the document is ready.
   */
  readonly known?: boolean
  /** True while the document still needs one of its schema's migrations. Absent without migrations or a seed. */
  readonly needsMigration?: boolean
  /** Set if a newer release of the application has migrated the document. Edits of its fields wait on the device. */
  readonly needsReload?: boolean
  /**
   * The number of local changes not yet stored on the server, for display to users. Consecutive edits to the same text
   * or value count as one change.
   */
  readonly pending: number
  /** When the server last stored a local change, in milliseconds since 1970. Undefined until the first is stored. */
  readonly storedAtMs: number | undefined
  /** The number of unsent changes not yet stored on this device. Always 0 if the client has no storage. */
  readonly durable: number
  /** The number of edits in `refused.list`. */
  readonly refused: number
  /** The current error. `CLIENT_QUOTA_EXCEEDED` means that edits hit a tenant quota and will be resent. */
  readonly lastError: ClientError | undefined
}

/**
 * A document that is edited locally and synchronized with the server in the background.
 * @typeParam J the return type of `toJSON`, derived from the schema.
 */
export interface LiveDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** Resolves when the local copy is loaded, even offline. Rejects with a `CLIENT_STORAGE…` code. */
  readonly ready: Promise<void>
  /** Whether `ready` has resolved. */
  readonly isReady: boolean
  /**
   * The document's fields, readable at any time and writable inside `change`. Empty before `ready`. Do not cache this
   * object: a `reset` replaces it.
   */
  readonly root: Fields<S>
  /**
   * Applies one atomic change immediately, then stores and sends it in the background. Returns whether anything
   * changed. If `mutate` throws, the change is rolled back. Throws `CLIENT_NOT_READY`, `CLIENT_QUEUE_FULL`,
   * `CLIENT_CLOSED`, or `CLIENT_READ_ONLY` if no field is writable. `mutate` must be synchronous: edits after an
   * `await` throw `CORE_NOT_IN_CHANGE`.
   */
  change<R>(mutate: (root: Fields<S>) => R): boolean
  /** The whole document as plain data. Empty fields are left out. */
  toJSON(): J
  /** The whole document as bytes, which `Doc.load` reads. Replicas with the same changes have the same bytes. */
  snapshot(): Uint8Array
  /** Calls `listener` after each local or remote change. Returns a function that unsubscribes. */
  subscribe(listener: (event: LiveDocEvent) => void): () => void
  /** Calls `listener` with the value at `path` (undefined if missing) when it or a descendant changes. */
  select(path: Path, listener: (value: JsonValue | undefined) => void): () => void
  /** Calls `listener` with the result of `selector` whenever that result changes. */
  select<T>(selector: (root: Fields<S>) => T, listener: (value: T) => void): () => void
  /** The current status. The object's identity changes only when its content does. */
  readonly status: DocStatus
  /** Calls `listener` when `status` or `refused.list` changes. Returns a function that unsubscribes. */
  onStatus(listener: () => void): () => void
  /**
   * Resolves when the server has stored all local changes so far, including those from before a restart. Rejects with
   * `CLIENT_REFUSED` if the server refuses one, and with `CLIENT_CLOSED` if the document is closed first (a client with
   * storage still sends them). Edits that were refused and removed from the document (see `refused.list`) are reported
   * once each time the document is opened, and do not block later edits.
   */
  saved(): Promise<void>
  /**
   * Resolves when all local changes so far would survive the end of this process. Rejects with `CLIENT_STORAGE` if the
   * client is closed while the storage is failing.
   */
  durable(): Promise<void>
  /** The edits that the server has refused. They stay on this device until they are retried or discarded. */
  readonly refused: RefusedEdits
  /** Shares temporary state, such as a cursor, with the other clients that have the document open. */
  readonly presence: Presence
  /**
   * Undo and redo for local changes made since this property was first read. The latest 100 undo and redo steps are
   * persisted: per tab in browsers, and in the storage elsewhere.
   */
  readonly undo: Undo
  /**
   * Releases the handle. The document closes after one call per `open`. Resolves when its edits are stored locally; a
   * client with storage sends them once it is online. Without a storage they are sent first. If that fails, the
   * document is closed too, and the call rejects with `CLIENT_UNSENT`.
   */
  close(): Promise<void>
}

/** The document handle returned by `client.open`. */
export interface OpenDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends LiveDoc<S, J> {
  /** Makes one atomic change, and returns what `mutate` returned, such as the id of a new record. */
  change<R>(mutate: (root: Fields<S>) => R, options: EditOptions & { readonly result: true }): R
  change<R>(mutate: (root: Fields<S>) => R, options?: EditOptions): boolean
  readonly undo: DocUndo
  select(path: Path, listener: (value: JsonValue | undefined) => void): () => void
  select<T>(selector: (root: RootFields<S>) => T, listener: (value: T) => void): () => void
  /** The user's role, and which fields they may write. */
  readonly access: DocAccess<S>
  /** Shares temporary state, such as a cursor, with the other clients that have the document open. */
  readonly presence: DocPresence
  /**
   * Resolves once this device has received the server's copy or learned that there is none, now or in an earlier
   * session. Only then is an empty document known to be empty. Waits for a connection and, while online, for
   * migrations. Rejects with `CLIENT_REFUSED` if read access is denied, with `CLIENT_CLOSED`, or as `ready` does.
   */
  readonly loaded: Promise<void>
  /**
   * Fetches the server's record of who changed the document, when and why. An undo adds a new entry. Rejects with
   * `CLIENT_OFFLINE`, or with `CLIENT_REFUSED` if read access is denied.
   */
  history(query?: HistoryQuery): Promise<HistoryPage>
}

/** Options of `doc.change`. */
export interface EditOptions {
  /** A description of the change, shown in the history. At most 4,096 bytes. */
  readonly message?: string
  /** `false` excludes the change from undo, for example when recording the time of the last visit. */
  readonly undo?: boolean
}

/** The document that `client.open` and `useDoc` return for a schema: `DocOf<typeof schema>`. */
export type DocOf<S extends Schema> = OpenDoc<S['fields']>

/** The permissions last reported by the server, also available offline. Unrestricted until the first report. */
export interface DocAccess<S extends FieldSpecs = FieldSpecs> {
  /** The user's effective role in the document. */
  readonly role: Role
  /** Where the role comes from, or why there is none. */
  readonly reason: string
  /** Returns whether `path` is writable or, if `path` is omitted, whether anything is. Only its first step counts. */
  mayWrite<const P extends Path = Path>(path?: P & KnownField<P[0], keyof S>): boolean
  /** Calls `listener` when the permissions change. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

/** Edits refused by the server, kept until the application retries or discards them. */
export interface RefusedEdits {
  /** The refused edits. The array's identity changes only when its content does. */
  readonly list: readonly RefusedEdit[]
  /**
   * Resends the refused edits, for example after permission was granted.
   * @param id an edit in `list` to send ahead of the others. The promise resolves when the server has stored it.
   */
  retry(id?: string): Promise<void>
  /**
   * Drops the first refused edit and all edits already removed from the document. Later edits are sent (and listed
   * again if refused), except changes to items that the dropped edit added. Resolves once the result is stored locally.
   * @param id an edit in `list` to drop on its own, or `'all'` to drop the whole list.
   */
  discard(id?: string): Promise<void>
  /** Returns all refused edits and the document's value, for saving elsewhere. */
  export(): RefusedExport
}

/** The refused edits of a document in a form that can be saved to a file. */
export interface RefusedExport {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The refused edits, each with its encoded change. */
  readonly edits: readonly (RefusedEdit & { /** The encoded change, in base64. */ readonly change: string })[]
  /** The local value of the document, including these edits. */
  readonly value: JsonValue
}

/** Undoes and redoes this client's edits. Other people's edits are kept. */
export interface Undo {
  /** Whether there is a step to undo. */
  readonly canUndo: boolean
  /** Whether there is an undone step to redo. */
  readonly canRedo: boolean
  /** Undoes the last step. Returns whether anything changed. */
  undo(): boolean
  /** Reapplies the last undone step. Returns whether anything changed. */
  redo(): boolean
  /** Makes the next change start a new undo step. */
  stopGrouping(): void
}

/** Groups the changes of a gesture into one undo step. */
export interface UndoGestures {
  /**
   * Groups all changes until `endStep` into one undo step, for example during a drag. The step also ends on `undo`,
   * `redo`, `stopGrouping`, the next `beginStep`, or an unrelated change after a pause of five seconds.
   */
  beginStep(): void
  /** Ends the undo step started by `beginStep`, if it is still open. */
  endStep(): void
}

/** Each change is one undo step, except that typing in the same text is grouped until a half-second pause. */
export interface DocUndo extends Undo, UndoGestures {
  /**
   * Groups all changes made by `run` into one undo step, and returns its result. If `run` throws, its changes so far
   * are kept. If it is async, the step stays open until its promise settles, as with `beginStep`.
   */
  group<R>(run: () => R): R
}

// Tells TypeScript that Vue's `ref()` and `reactive()` do not unwrap documents. Has no effect without Vue.
// @ts-expect-error Vue is not a dependency.
declare module '@vue/reactivity' {
  interface RefUnwrapBailTypes {
    joineryClient: Pick<LiveDoc, 'isReady' | 'saved' | 'refused'>
  }
}
