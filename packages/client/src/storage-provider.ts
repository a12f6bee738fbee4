/** What a platform offers to keep documents: a store, and in pages what its tabs share. */
import type { ChangeNote, FieldSpecs, JsonValue, SchemaDoc, Seed } from '@joinery/core'
import type { AccessState, Outgoing, SessionRefusal, Store } from '@joinery/sync'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import type { ParkedEdit } from './local/records.ts'
import type { ReplicaState } from './local/replica-state.ts'

/** Opens the storage when it is needed, and again when it was taken away, as browsers do: `browserStorage` of `@joinery/client/browser`. */
export interface StorageProvider {
  /** Tells this storage from others of the same device. Clients with different names do not share files. */
  readonly name?: string | undefined
  /** Undefined where the platform does not let anything be kept; rejects where it does and that cannot be read. */
  open(): Promise<Store | undefined>
  /**
   * Releases what the provider holds when the client closes without a store; others may then open it. Where this is left out, a store that
   * cannot be used is closed at once.
   */
  close?(): Promise<void>
  /** Present where several tabs share the storage. */
  readonly tabs?: Tabs | undefined
  /** Where a tab keeps what is its own, such as steps of undo; the store where it is left out. */
  readonly shelf?: Shelf | undefined
  /** Holds edits until the store has them, in pages, which may end at any moment. */
  readonly writeAhead?: WriteAhead | undefined
}

export interface OpenStorage {
  readonly store: Store
  /**
   * Names a time in which nothing of the storage was lost, copied or restored. Actors of an earlier epoch may have written elsewhere since,
   * so they are not used again.
   */
  readonly epoch: string
}

/** Texts of one tab or process. */
export interface Shelf {
  read(name: string): Promise<string | undefined> | string | undefined
  /** Undefined removes it. */
  write(name: string, text: string | undefined): Promise<void> | void
}

/** A place where writing takes effect at once: a page may end before a transaction of the store does. */
export interface WriteAhead {
  /** Takes effect before it returns. A change that does not fit is left out. */
  put(tenant: string, id: string, change: Outgoing): void
  /** The store has the change. */
  drop(tenant: string, id: string, change: Omit<Outgoing, 'bytes'>): void
  /** Changes that pages left here when they ended, in the order in which they were made. */
  leftBehind(tenant: string, id: string): Promise<readonly Uint8Array[]>
  /** Documents that have changes here. */
  documents(tenant: string): readonly string[]
  /** Removes all changes of a document. */
  forget(tenant: string, id: string): void
}

/** A guest has no credential: its socket closes unless the server has accepted that of another tab. */
export type OpenSharedSocket = (url: string, isGuest?: boolean) => WebSocketLike

/** What the tabs of an origin share. */
export interface Tabs {
  /** Opens sockets that share one connection of all tabs. */
  shareSocket(open: OpenWebSocket, nowMs: () => number): OpenSharedSocket
  /** Calls back when another tab has connected. Returns a function that tells the others that this one has. */
  onOnline?(listener: () => void): () => void
  /** Keeps a document from being opened in any tab until the function is called that this answers; `taken` where a tab has it open. */
  alone(tenant: string, id: string): Promise<(() => void) | 'taken'>
  /** Waits for a lock that all tabs share. Returns a function that releases it. */
  lock?(name: string): Promise<() => void>
  /** A document that other tabs may have open, too. @param options `ReplicaOptions` of the client. */
  replica<S extends FieldSpecs>(options: unknown): DocReplica<S>
}

/**
 * Whether what the server has of a document was ever `seen` here, or that it has none; `refused` where it does not let the document be read.
 */
export type ServerContact = 'none' | 'seen' | 'refused'

/** A document on this device, as its handle uses it. */
export interface DocReplica<S extends FieldSpecs> {
  /** Resolves when the document is loaded from the storage. */
  readonly loaded: Promise<void>
  readonly isReady: boolean
  readonly isLive: boolean
  readonly contact?: ServerContact
  /** Undefined until the server has had the document, and where tabs share it. */
  readonly incarnation?: string | undefined
  readonly doc: SchemaDoc<S, JsonValue>
  /** The document and its unsent changes. @internal */
  readonly state?: Pick<ReplicaState<S>, 'doc' | 'pending'>
  readonly pending: number
  /** The same as people count. */
  readonly unsaved?: number
  readonly undurable: number
  readonly storedAtMs: number | undefined
  /** What the server lets this device do; undefined before it said so. */
  readonly access?: AccessState | undefined
  /** Why the server refused the document or a change, where that could not be mended here. */
  readonly refusal: SessionRefusal | undefined
  /** Why the server does not take edits now, though it will later: a limit of the tenant is used up. */
  readonly held?: string | undefined
  /** Edits that the server does not take, the parked ones first. */
  readonly refused: readonly ParkedEdit[]
  readonly refusedCount: number
  /** Shows a seed where nothing else is. */
  sow?(seed: Seed): void
  /** Tells others in the document of this client; an empty state says that it left. */
  present(state: Uint8Array): void
  /** Sends a one-off event to the others in the document. */
  broadcast?(id: string, payload: Uint8Array): void
  /** Makes a change; answers whether anything changed. */
  change(mutate: (root: SchemaDoc<S>['root']) => void, note?: ChangeNote): boolean
  requireWritable(): void
  saved(): Promise<void>
  durable(): Promise<void>
  /** @param id of one edit; by default all. */
  retry(id?: string): Promise<void>
  discard(id?: string): Promise<void>
  /** Subscribes again if that was refused for lack of a role. The refusal stays until the server responds otherwise. */
  askForRole?(): void
  /** The storage was taken away: the document goes on in this one. */
  move(place: OpenStorage): Promise<void>
  close(): Promise<void>
  /** Gives up what cannot be written. */
  abandon(): void
  /** Somebody else uses the device: the document leaves the server for good. */
  changeUser?(): void
  /** The edits that the server lacks and that no storage keeps for their author. */
  unkept?(): readonly ParkedEdit[]
  /** Lists edits of another replica as refused. */
  park?(edits: readonly ParkedEdit[]): Promise<void>
  /** The connection may have changed. */
  touch?(): void
}
