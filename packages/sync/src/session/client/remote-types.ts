/** Options and events of `RemoteDocument`. */
import type { Actor, SchemaDoc, VersionVector } from '@joinery/core'
import type { Packer } from '../wire/compression.ts'
import type { EventFrame } from '../wire/event-frames.ts'
import type { ExtensionFrame } from '../wire/extension-frames.ts'
import type {
  AuthorName,
  Changes,
  Chunk,
  Frame,
  From,
  Peers,
  Refused,
  Subscribe,
  Subscribed,
  Update,
  Welcome,
} from '../wire/frames.ts'
import type { RefusalCode, SessionRefusal } from '../wire/refusal.ts'
import type { AccessState } from '../wire/roles.ts'
import type { Outgoing, PendingChange } from './send-window.ts'

/** The session interface that a document depends on. */
export interface DocumentSession {
  /** Identifies the server's store. */
  readonly storeId: string
  /** The size of the largest frame that the server accepts. */
  readonly frameBytesMax: number
  /** Present if payloads are compressed. */
  readonly packer: Packer | undefined
  /** The server's `welcome` frame on the current connection. */
  readonly welcome?: Welcome | undefined
  /** Whether the server has parked the connection. Sending a frame wakes it. */
  readonly isParked?: boolean
  /** Encodes and sends a frame. */
  send(frame: Frame): void
  /** Sends a batch in parts, which may be interleaved with other frames. */
  upload(batch: Omit<Changes, 'kind' | 'payload'>, payload: Uint8Array): void
  /** Returns the current time in milliseconds. */
  nowMs(): number
  /** Runs a task at the end of the event loop turn. */
  soon(task: () => void): void
  /** Runs a task once after `ms`. Returns a function that cancels it. */
  after(ms: number, task: () => void): () => void
}

/** The state of a document's subscription to the server. */
export type FollowState =
  /** Disconnected, or still catching up. */
  | 'connecting'
  /** Up to date with the server. */
  | 'live'
  /** The document or a change was refused: see `refusal`. */
  | 'refused'

/** The document on this device, of any schema. */
export type LocalDocument = Pick<SchemaDoc, 'apply' | 'changesSince' | 'checkOf' | 'incarnation' | 'known' | 'version'>

/** Connects a `RemoteDocument` to the caller's local copy and pending changes. */
export interface RemoteOptions {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The name of the document's type on the server. */
  readonly type: string
  /** The local actor, whose changes the server does not echo back. */
  readonly actor: Pick<Actor, 'id'>
  /** An existing local copy of the document. */
  readonly doc?: LocalDocument
  /** Builds the document from the server's snapshot and changes, in order. `parts` is empty for a new document. */
  readonly make: (parts: readonly Uint8Array[]) => LocalDocument
  /** Returns the local changes that the server has not stored, oldest first. */
  readonly pending: () => readonly PendingChange[]
  /** Keeps pending changes back while it returns false. Call `send` afterwards. @internal */
  readonly maySend?: (() => boolean) | undefined
  /** The log position to resume from, as passed to `onUpdate` in an earlier session. */
  readonly position?: Position
  /** A local copy of the data stored on the server, uploaded for recovery if the server loses that data. */
  readonly stored?: StoredThere
  /** Flow-control window: the number of bytes that the server may send before it must wait for credit. */
  readonly windowBytes?: number
}

/** The client's copy of what the server has stored, from which a server that lost data can recover. */
export interface StoredThere {
  /** Returns the version vector of the changes that the server is known to have stored. */
  version(): VersionVector
  /** Returns a snapshot of the stored changes, or undefined if none is available or the server refuses it. */
  snapshot(): Uint8Array | undefined
  /** Returns the stored changes unmerged, for when unknown types prevent taking a snapshot. */
  history?(): readonly Uint8Array[] | undefined
  /** Whether the server last reported this client's role as `owner`. */
  owns?(): boolean
}

/** Callbacks through which a followed document reports what the server sends. */
export interface FollowedEvents {
  /** Called when the state or the number of pending changes has changed. */
  onStatus?: () => void
  /** Called with the client's permissions. Until the first call, no restrictions are known. */
  onAccess?: (access: AccessState) => void
  /** Called with other clients' presence updates. An empty state means that the client has left. */
  onPeers?: (peers: Peers['peers']) => void
  /** Called with another client's one-off event, or with the response to an event from this client. */
  onEvent?: ((frame: EventFrame) => void) | undefined
  /** Called when the server announces which author each actor belongs to. */
  onAuthors?: (authors: readonly AuthorName[]) => void
  /** Called when the server temporarily refuses changes. They are resent automatically. */
  onHeld?: (refusal: SessionRefusal) => void
  /** Called with changes that the server has now stored. */
  onStored?: (changes: readonly Outgoing[]) => void
  /** Called after each (re)subscription. The server has stored the local actor's changes up to counter `last`. */
  onKnown?: (last: number) => void
  /** Called when the server refuses this client's upload of lost data. */
  onUnwelcome?: () => void
  /** Called with the server's time, in microseconds since 1970, when it refuses a batch. */
  onServerTime?: (micros: number) => void
  /** Called after an update has been applied, with the resulting server log position. */
  onUpdate?: (payload: Uint8Array, position: Position) => void
}

/** A `subscribe` frame without the members that the session adds. */
export type SubscribeRequest = Omit<Subscribe, 'deflates' | 'shortens'>

/** A document or document list that a session keeps up to date across connections. */
export interface Followed {
  /** Identifies the document or list. At most one subscribe request per `id` is in flight at a time. */
  readonly options: { readonly id: unknown }
  /** The handle on the current connection; 0 while not subscribed. */
  readonly handle: number
  /** Whether the session should subscribe to this document or list. */
  readonly followable: boolean
  /** Whether there are changes waiting to be sent. */
  readonly hasUnsent?: boolean
  /** Set to false to ask for whole bundles instead of short (delta-encoded) ones. */
  readonly shortens?: boolean
  /** Builds the `subscribe` frame. */
  request(number: number, storeId: string): SubscribeRequest
  /** Handles the `subscribed` frame. Returns false if the session must subscribe again. */
  begin(session: DocumentSession, frame: Subscribed): boolean
  /** Called when the connection is lost or the subscription ends. With `isWaking`, the state must not change. */
  suspend(isWaking?: boolean): void
  /** Called regularly while the connection is parked. */
  parked?(): void
  /** Clears a refusal. Returns false if the session must subscribe first. */
  retry(): boolean
  /** Called when the subscription was refused or has been ended. */
  fail(code: RefusalCode, message: string): void
  /** Called with an update from the server. */
  update(frame: Update): void
  /** Called with part of an update that is too large for one frame. */
  chunk(frame: Chunk): void
  /** Counts consumed bytes for flow control. */
  taken(size: number): void
  /** Called when the subscription has caught up with the server. */
  synced(version: number): void
  /** Called when the server has stored all batches up to this one. */
  acknowledged(batch: number): void
  /** Called when the server has refused a batch, or part of one. */
  refused(frame: Refused): void
  /** Called with the presence updates of other clients. */
  peers(peers: Peers['peers']): void
  /** Called with a one-off event, or with the response to one. */
  event?(frame: EventFrame): void
  /** Called with a message on an extension channel that this subscription has used. */
  extension?(frame: ExtensionFrame): void
  /** Called with the client's current permissions. */
  permitted(access: AccessState): void
  /** Called with the authors of the changes that follow. */
  named(authors: readonly AuthorName[]): void
}

/** A position in the server's log, up to which the client has all changes. */
export type Position = Extract<From, { by: 'position' }>
