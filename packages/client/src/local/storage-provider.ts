/** The interfaces that a platform implements to store documents and, in browsers, to coordinate tabs. */
import type { ChangeNote, FieldSpecs, JsonValue, Seed } from '@joinery/core'
import type { BareDoc, Unsent } from '@joinery/core/internal'
import type { AccessState, Outgoing, SessionRefusal, Store } from '@joinery/sync'
import type { StashedEdit } from './records.ts'
import type { ReplicaState } from './replica-state.ts'

/** Opens the storage on demand, and reopens it if it is lost. See `browserStorage` in `@joinery/client/browser`. */
export interface StorageProvider {
  /** Distinguishes storages on the same device. Clients with different storage names do not share files. */
  readonly name?: string | undefined
  /** Opens the store. Resolves to undefined if the platform denies storage. Rejects if the store is unreadable. */
  open(): Promise<Store | undefined>
  /**
   * Releases the provider's resources when the client closes without an open store, so that other clients can open the
   * storage. If this method is omitted, an unusable store is closed immediately.
   */
  close?(): Promise<void>
  /** Cross-tab coordination. Set if several tabs share the storage. */
  readonly tabs?: Tabs | undefined
  /** Per-tab storage, for example for undo steps. Defaults to the store. */
  readonly shelf?: Shelf | undefined
  /** Holds edits until they are in the store. Needed in browsers, where a page can close at any moment. */
  readonly writeAhead?: WriteAhead | undefined
  /** Remembers the device's id outside the store. @internal */
  readonly deviceId?: DeviceIdPlace
  /** Calls `close` when the storage is about to be erased. @internal */
  onErase?(close: () => Promise<void>): void
}

/** @internal */
export interface DeviceIdPlace {
  read(): string | undefined
  /** Stores an id, unless there is one. */
  keep(id: string): void
}

export interface OpenStorage {
  readonly store: Store
  /**
   * Identifies a period in which the storage was not lost, copied or restored. Actors from an earlier epoch are never
   * reused, because they may have written elsewhere since.
   */
  readonly epoch: string
}

/** String storage private to one tab or process. */
export interface Shelf {
  /** Returns the text stored under `name`, or undefined if there is none. */
  read(name: string): Promise<string | undefined> | string | undefined
  /** Stores `text` under `name`, or removes the entry if `text` is undefined. */
  write(name: string, text: string | undefined): Promise<void> | void
}

/** A synchronous write-ahead log, needed because a page can close before a store transaction commits. */
export interface WriteAhead {
  /** Writes a change synchronously. A change that does not fit is skipped. */
  put(tenant: string, id: string, change: Outgoing): void
  /** Returns whether the log has every change that was put and not dropped. */
  isComplete?(): boolean
  /** Removes a change once it is in the store. */
  drop(tenant: string, id: string, change: Omit<Outgoing, 'bytes'>): void
  /** Returns the changes left by closed pages, in the order in which they were made. */
  leftBehind(tenant: string, id: string): Promise<readonly Uint8Array[]>
  /** Returns the ids of the documents that have changes in the log. */
  documents(tenant: string): readonly string[]
  /** Removes all of a document's changes from the log. */
  forget(tenant: string, id: string): void
}

/** Exchanges messages with the other tabs. @internal */
export interface TabChannel<M> {
  post(message: M): void
  close(): void
}

/** A client that sends the edits which other tabs leave. @internal */
export interface TabWatcher {
  /** Unique among all tabs. */
  readonly name: string
  readonly documents: {
    readonly living: Iterable<{ readonly id: string }>
    readonly begun: { add(listener: (document: { readonly id: string }) => void): unknown }
  }
  /** Called when another tab has changed a closed document's unsent edits, or has ended with the document open. */
  onEdits(id: string): void
}

/** Coordination between the tabs of an origin. */
export interface Tabs {
  /** @internal */
  channel?<M>(topic: string, listener: (message: M) => void): TabChannel<M>
  /** Resolves to a function that calls `onEdits` in the other tabs. @internal */
  watch?(watcher: TabWatcher): Promise<(id: string) => void>
  /** Releases all locks and channels. @internal */
  close?(): void
  /** Prevents all tabs from opening a document. Returns an unlock function, or `taken` if a tab has it open. */
  alone(tenant: string, id: string): Promise<(() => void) | 'taken'>
  /** Waits for a lock that all tabs share. Returns a function that releases it. */
  lock?(name: string): Promise<() => void>
}

/** `seen` once this device has received the server's copy or learned there is none; `refused` if access is denied. */
export type ServerContact = 'none' | 'seen' | 'refused'

/**
 * The id of a refused edit, or `all` of them. `withheld` stands for all pending changes, which `maySend` must have kept
 * from the server.
 */
export type Discarded = string | { readonly withheld: true }

/** The interface through which a document handle uses its local replica. */
export interface DocReplica<S extends FieldSpecs> {
  /** Resolves when the document is loaded from the storage. */
  readonly loaded: Promise<void>
  readonly isReady: boolean
  readonly isLive: boolean
  readonly contact?: ServerContact
  /** The incarnation id. Undefined if the document has not reached the server. */
  readonly incarnation?: string | undefined
  readonly doc: BareDoc<S, JsonValue>
  /** The document, its unsent changes and its subscription. @internal */
  readonly state?: Pick<ReplicaState<S>, 'doc' | 'pending' | 'refusal' | 'remote'>
  readonly pending: number
  /** Like `pending`, but consecutive edits to the same text or value count as one. */
  readonly unsaved?: number
  readonly undurable: number
  readonly storedAtMs: number | undefined
  /** This device's permissions, or undefined until the server has reported them. */
  readonly access?: AccessState | undefined
  /** The server's refusal of the document or a change, if it could not be resolved automatically. */
  readonly refusal: SessionRefusal | undefined
  /** The server's message while edits are on hold because a tenant quota is exhausted. */
  readonly held?: string | undefined
  /** The refused edits. Stashed edits (those already taken out of the document) come first. */
  readonly refused: readonly StashedEdit[]
  readonly refusedCount: number
  /** Shows the initial content from `seed` if the document is empty. */
  showSeed?(seed: Seed): void
  /** Publishes this client's presence. An empty state removes it. */
  present(state: Uint8Array): void
  /** Sends a one-off event to the other clients that have the document open. */
  broadcast?(id: string, payload: Uint8Array): void
  /** Makes a change. Returns whether anything changed. */
  change(mutate: (root: BareDoc<S>['root']) => void, note?: ChangeNote): boolean
  requireWritable(): void
  saved(): Promise<void>
  durable(): Promise<void>
  /** Returns the stored history and the unsent changes, with those of other tabs. */
  unsent?(): Promise<Unsent>
  /** Resends the refused edit `id`, or all refused edits if `id` is omitted. */
  retry(id?: string): Promise<void>
  discard(which?: Discarded): Promise<void>
  /** Retries a subscription that was denied. The refusal stays in place until the server accepts. */
  askForRole?(): void
  /** Moves the document to a new storage after the previous one was lost. */
  move(place: OpenStorage): Promise<void>
  close(): Promise<void>
  /** Abandons writes that the storage cannot complete. */
  abandon(): void
  /** Unsubscribes permanently, because another user has signed in. */
  changeUser?(): void
  /** Returns the unsent edits that exist only in memory. */
  unstored?(): readonly StashedEdit[]
  /** Adds edits from another replica to this replica's `refused` list. */
  stash?(edits: readonly StashedEdit[]): Promise<void>
  /** Called when the connection may have changed. */
  onConnection?(): void
}
