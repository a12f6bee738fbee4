/** The documents that an application works with: they are on the device, change at once, and are kept in sync with the server. */
import type {
  FieldSpecs,
  Fields,
  JsonOf,
  JsonValue,
  Migration,
  Patch,
  Path,
  RootFields,
  Schema,
  Seed,
  TypeTable,
} from '@joinery/core'
import type { ClientError } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import type { RefusalCode, Role } from '@joinery/sync'
import type { DocPresence, Presence } from './presence-types.ts'

export interface OpenOptions {
  /** Type of the document at the server; `doc`, of any fields, by default. */
  readonly type?: string
  /**
   * Reads types that the schema does not name (`allTypes` of `@joinery/core`). Without it a document that has such fields is refused.
   */
  readonly types?: TypeTable
  /**
   * What the document shows where it does not exist yet (`defineSeed` of `@joinery/core`). It is sent with the first edit; where several devices
   * begin with the same one, it is there once.
   */
  readonly seed?: Seed
  /**
   * What brings an old document into the form of the schema (`defineMigration` of `@joinery/core`), oldest first. A document takes each once, as soon as
   * somebody who may write opens it with a connection. Until then new fields are empty. A document that this client
   * creates takes none of them.
   */
  readonly migrations?: readonly Migration[]
}

export type DocConnection =
  /** Online, and catching up. */
  | 'connecting'
  /** Changes of others arrive as they are stored. */
  | 'live'
  /** No connection: edits are kept and sent later. */
  | 'offline'
  /** The server refuses the document, or an edit of it: see `refused` and `status.lastError`. */
  | 'refused'

export interface DocStatus {
  readonly connection: DocConnection
  /**
   * False while nothing of the document is on this device and the server has not answered yet whether it exists, as when a link is opened for the
   * first time without a connection: do not show it as empty then. Meaningful once the document is ready.
   */
  readonly known?: boolean
  /** True while the document lacks one of the `migrations` that it was opened with. Absent without `migrations`. */
  readonly needsMigration?: boolean
  /**
   * Changes made here that the server has not stored, as people count: what was typed in one text, or set in one value, is one change until something else
   * changes.
   */
  readonly pending: number
  /** When the server last stored something that was changed here, milliseconds since 1970; undefined before. */
  readonly storedAtMs: number | undefined
  /** How many changes made here are not stored on this device yet: 0 once all are. Always 0 without a storage. */
  readonly durable: number
  /** Edits in `refused`. */
  readonly refused: number
  /** `CLIENT_QUOTA_EXCEEDED` while edits wait because a limit of the tenant is used up: they are sent again by themselves. */
  readonly lastError: ClientError | undefined
}

/** Who made a change, when and why. */
export interface ChangeInfo {
  /** Who it was, as the server verified: `user:ID`, or `node:NAME` for a device with a key of its own. Undefined for others, and offline. */
  readonly who: string | undefined
  /** Name of the device; of the server for what was written over HTTP. */
  readonly node: string
  /** By the clock of the device, milliseconds since 1970. */
  readonly madeAtMs: number
  readonly message: string | undefined
  /** Present if the change says that it restores an earlier version. */
  readonly isRestore?: true
}

/** What listeners of a document get. */
export interface LiveDocEvent {
  /**
   * Whether the change was made here. `reset`: another state replaced the document's, as after loading or discarding, and `root` is a new object.
   */
  readonly origin: 'local' | 'remote' | 'reset'
  /** What changed, by path; empty for `reset`. */
  readonly patches: readonly Patch[]
  /** Absent where many changes came as one, as for `reset`. */
  readonly change?: ChangeInfo
}

/** @typeParam J what `toJSON` answers: the data that the schema describes. */
export interface LiveDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> {
  readonly id: string
  /**
   * Resolves when what this device has of the document is loaded; needs no server. Rejects with a `CLIENT_STORAGE…` code.
   */
  readonly ready: Promise<void>
  readonly isReady: boolean
  /**
   * The fields, to read at any time and to change inside `change`. Empty before `ready`. Do not keep it: a `reset` replaces it.
   */
  readonly root: Fields<S>
  /**
   * Makes one atomic change here, at once; it is stored on the device and sent in the background. Answers whether anything
   * changed. When `mutate` throws, nothing is changed. Throws `CLIENT_NOT_READY`, `CLIENT_QUEUE_FULL`, `CLIENT_CLOSED`, `CLIENT_READ_ONLY`
   * where nothing may be changed. The change ends when `mutate` returns: edits after an `await` throw `CORE_NOT_IN_CHANGE`.
   */
  change<R>(mutate: (root: Fields<S>) => R): boolean
  /** The whole document as plain data. Empty fields are left out. */
  toJSON(): J
  /** The whole document as bytes, which `Doc.load` reads. Replicas with the same changes have the same bytes. */
  snapshot(): Uint8Array
  /** Calls back after each change, made here or by others. Answers a function that ends it. */
  subscribe(listener: (event: LiveDocEvent) => void): () => void
  /** Calls back with the value at a path when it changed there or below; undefined where there is none. */
  select(path: Path, listener: (value: JsonValue | undefined) => void): () => void
  /** Calls back with what a function reads, when it changed. */
  select<T>(selector: (root: Fields<S>) => T, listener: (value: T) => void): () => void
  /** The same object until something in it changes. */
  readonly status: DocStatus
  /** Calls back when `status` or `refused.list` changed. Answers a function that ends it. */
  onStatus(listener: () => void): () => void
  /**
   * Resolves when everything changed here until now, also before a restart, is stored at the server. Rejects with
   * `CLIENT_REFUSED` when the server refuses it, and with `CLIENT_CLOSED` when the document is closed first: with a storage it is still sent.
   * Refused edits that the document is without (`refused.list` has them) are reported once after each opening, and do not keep later edits from
   * being saved.
   */
  saved(): Promise<void>
  /**
   * Resolves when everything changed here until now survives the end of this process. Rejects with `CLIENT_STORAGE` when the client was
   * closed while the storage was failing.
   */
  durable(): Promise<void>
  readonly refused: RefusedEdits
  readonly presence: Presence
  /**
   * Takes back what was changed here since `undo` was first read. The youngest hundred steps in each direction are saved: in the storage, or in
   * pages with the tab.
   */
  readonly undo: Undo
  /**
   * Closes the document once this was called as often as it was opened. Resolves when its edits are durable here; with a storage they are sent
   * once there is a connection.
   */
  close(): Promise<void>
}

/** A document as a client opens it. */
export interface OpenDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends LiveDoc<S, J> {
  /** Makes one atomic change, and returns what `mutate` returned, such as the id of a new record. */
  change<R>(mutate: (root: Fields<S>) => R, options: EditOptions & { readonly result: true }): R
  change<R>(mutate: (root: Fields<S>) => R, options?: EditOptions): boolean
  readonly undo: DocUndo
  select(path: Path, listener: (value: JsonValue | undefined) => void): () => void
  select<T>(selector: (root: RootFields<S>) => T, listener: (value: T) => void): () => void
  readonly access: DocAccess
  readonly presence: DocPresence
  /**
   * Resolves when this device has seen, now or earlier, what the server has of the document, or that it has none: only then does an empty one have
   * nothing in it. Waits for a connection, and with a connection for migrations.
   * Rejects with `CLIENT_REFUSED` where the server does not let it be read, with `CLIENT_CLOSED`, and as `ready`.
   */
  readonly loaded: Promise<void>
  /**
   * Who changed the document, when and why, as the server has stored it. Undoing something adds to it. Rejects with `CLIENT_OFFLINE`, and with `CLIENT_REFUSED`
   * where the document may not be read.
   */
  history(query?: HistoryQuery): Promise<HistoryPage>
}

export interface EditOptions {
  /** Why it was changed, for people who read the history: at most 4,096 bytes. */
  readonly message?: string
  /** `false` for a change that undo passes over, such as the time of the last visit. */
  readonly undo?: boolean
}

/** The document that `client.open` and `useDoc` return for a schema: `DocOf<typeof schema>`. */
export type DocOf<S extends Schema> = OpenDoc<S['fields']>

/** What this person or device may do in a document, also while offline. As the server said last. Until it said anything, nothing counts as forbidden. */
export interface DocAccess {
  readonly role: Role
  /** Where the role comes from, or why there is none. */
  readonly reason: string
  /** Whether the server accepts a change at a path; without one, whether it accepts any. */
  mayWrite(path?: Path): boolean
  /** Calls back when any of this changed. Answers a function that ends it. */
  subscribe(listener: () => void): () => void
}

/** Edits that the server refuses, until the application decides. */
export interface RefusedEdits {
  /** The same array until it changes. */
  readonly list: readonly RefusedEdit[]
  /**
   * Sends them again, for example after permission was given.
   * @param id of one edit in the list, to send it before the others. Resolves when the server has stored it.
   */
  retry(id?: string): Promise<void>
  /**
   * Drops parked edits, and the first edit that the server refused. Edits made after it are kept and sent, except what they changed in items that
   * it had added. One of them that is refused is listed in turn. Resolves when that is durable here.
   * @param id of one edit in the list, to drop only that; or `'all'`, to drop the whole list.
   */
  discard(id?: string): Promise<void>
  /** All of them, to be saved elsewhere. */
  export(): RefusedExport
}

export interface RefusedEdit {
  /** Stays the same after a restart. */
  readonly id: string
  /** Why it was refused; `behind` for an edit that was made on top of a refused one. */
  readonly code: RefusalCode | 'behind'
  readonly message: string
  /** When it was made by this device's clock, milliseconds since 1970. */
  readonly madeAtMs: number
  /** What it changed. */
  readonly patches: readonly Patch[]
  /**
   * Only in the entry for a copy that was set aside because a restored server has another document under this id:
   * all that the document contained on this device, as `toJSON()` returned it.
   */
  readonly value?: JsonValue
}

export interface RefusedExport {
  readonly id: string
  readonly edits: readonly (RefusedEdit & { /** The change as it is encoded, base64. */ readonly change: string })[]
  /** The document as it is here, with these edits. */
  readonly value: JsonValue
}

export interface Undo {
  readonly canUndo: boolean
  readonly canRedo: boolean
  /** Takes back the last step; answers whether anything changed. */
  undo(): boolean
  redo(): boolean
  /** Makes the next change a step of its own. */
  stopGrouping(): void
}

export interface UndoGestures {
  /**
   * Makes all changes until `endStep` one step, such as those of a drag. The step also ends with `undo`, `redo`,
   * `stopGrouping`, the next `beginStep`, and a change of something else after a pause of five seconds.
   */
  beginStep(): void
  /** Ends the step that `beginStep` has begun, if it is still open. */
  endStep(): void
}

/** Each change is a step. Typing in one text is one step until there is a pause of half a second. */
export interface DocUndo extends Undo, UndoGestures {
  /**
   * Makes all changes of a function one step, such as moving several cards. Returns what the function returns. When it
   * throws, the changes that it has made stay. With an async function the step is open, as after `beginStep`, until
   * its promise settles.
   */
  group<R>(run: () => R): R
}

// Vue's `ref()` and `reactive()` leave a document as it is. Programs without Vue ignore this declaration.
// @ts-expect-error Vue is not a dependency.
declare module '@vue/reactivity' {
  interface RefUnwrapBailTypes {
    joineryClient: Pick<LiveDoc, 'isReady' | 'saved' | 'refused'>
  }
}
