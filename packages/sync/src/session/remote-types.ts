/** What a `RemoteDocument` takes and tells. */
import type { Actor, SchemaDoc, VersionVector } from '@joinery/core'
import type { Packer } from './compression.ts'
import type { EventFrame } from './event-frames.ts'
import type {
  AccessState,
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
} from './frames.ts'
import type { RefusalCode, SessionRefusal } from './refusal.ts'
import type { Outgoing, PendingChange } from './send-window.ts'

/** What a document needs of the session it belongs to. */
export interface DocumentSession {
  readonly storeId: string
  readonly frameBytesMax: number
  /** Present where the server takes deflated payloads. */
  readonly packer: Packer | undefined
  /** Whether the server takes short bundles. */
  readonly shortens: boolean
  /** The version of the protocol is in here. */
  readonly welcome?: { readonly version: number } | undefined
  send(frame: Frame): void
  /** Sends a batch in parts, between which other frames may go. */
  upload(batch: Omit<Changes, 'kind' | 'payload'>, payload: Uint8Array): void
  nowMs(): number
  soon(task: () => void): void
  after(ms: number, task: () => void): () => void
}

export type FollowState =
  /** Without a connection, or catching up. */
  | 'connecting'
  /** Everything that the server has is here. */
  | 'live'
  /** The server does not take it: see `refusal`. */
  | 'refused'

/** The document on this device, of any schema. */
export type LocalDocument = Pick<SchemaDoc, 'apply' | 'changesSince' | 'checkOf' | 'incarnation' | 'known' | 'version'>

export interface RemoteOptions {
  readonly id: string
  /** Type of the document as the server knows it. */
  readonly type: string
  readonly actor: Pick<Actor, 'id'>
  /** What is here already. */
  readonly doc?: LocalDocument
  /** Makes the document from all that the server has, in its order; from nothing where the server has none. */
  readonly make: (parts: readonly Uint8Array[]) => LocalDocument
  /** Changes made here that the server has not stored, oldest first. */
  readonly pending: () => readonly PendingChange[]
  /** What is here already, in terms of the server's log, as an earlier session told `onUpdate`. */
  readonly position?: Position
  /** What the server had stored, to be brought back where it was lost. */
  readonly stored?: StoredThere
  /** Bytes the server may send ahead. */
  readonly windowBytes?: number
}

export interface StoredThere {
  /** Up to where of each actor. */
  version(): VersionVector
  /** All of it; undefined where there is none to be had, or the server does not take it. */
  snapshot(): Uint8Array | undefined
  /** The same as parts to load, if there is no snapshot because the document has unknown types. Protocol version 6. */
  history?(): readonly Uint8Array[] | undefined
  /** Whether the last role that the server gave is `owner`. Protocol version 7. */
  owns?(): boolean
}

export interface FollowedEvents {
  /** The state, or the count of pending changes, is another. */
  onStatus?: () => void
  /** The server said what may be done here. Until then, nothing is known to be forbidden. */
  onAccess?: (access: AccessState) => void
  onPeers?: (peers: Peers['peers']) => void
  /** A one-off event has arrived, or the response to one that was sent from here. */
  onEvent?: ((frame: EventFrame) => void) | undefined
  /** The server said whose the changes of some actors are. */
  onAuthors?: (authors: readonly AuthorName[]) => void
  /** The server does not take changes now. They are sent again by themselves. */
  onHeld?: (refusal: SessionRefusal) => void
  /** These are stored at the server now. */
  onStored?: (changes: readonly Outgoing[]) => void
  /** The server has stored everything of the own actor up to this dot, as it says over a new connection. */
  onKnown?: (last: number) => void
  /** The server does not let this client bring back what it has lost. */
  onUnwelcome?: () => void
  /** The server refused something at this time of its clock, microseconds since 1970. */
  onServerTime?: (micros: number) => void
  /** This was applied, and leads to a position of the server's log. */
  onUpdate?: (payload: Uint8Array, position: Position) => void
}

/** What a session keeps up to date over its connections: a document, or a list of documents. */
export interface Followed {
  /** The server is not asked twice at the same time for what has the same id. */
  readonly options: { readonly id: unknown }
  /** 0 while it is not followed. */
  readonly handle: number
  /** Whether to ask for it. */
  readonly followable: boolean
  /** Whether something waits to be sent. */
  readonly hasUnsent?: boolean
  /** @param compares whether the server takes a version vector with a position. */
  request(number: number, storeId: string, version?: number): Subscribe
  /** The server follows. Answers false when it has to be asked again. */
  begin(session: DocumentSession, frame: Subscribed): boolean
  /** The connection has gone, or it is not followed over it any more. */
  suspend(): void
  /** Forgets a refusal. Answers false where it has to be subscribed to first. */
  retry(): boolean
  fail(code: RefusalCode, message: string): void
  update(frame: Update): void
  chunk(frame: Chunk): void
  /** So many bytes of it were taken off the connection. */
  taken(size: number): void
  synced(version: number): void
  acknowledged(batch: number): void
  refused(frame: Refused): void
  peers(peers: Peers['peers']): void
  event?(frame: EventFrame): void
  permitted(access: AccessState): void
  named(authors: readonly AuthorName[]): void
}

/** Everything up to here is known. */
export type Position = Extract<From, { by: 'position' }>
