/**
 * The frames of live sync; `docs/protocol/sync.md` describes them byte by byte. A frame is one message of the transport: a kind, then
 * its members in order. What a document is made of (changes, bundles, snapshots) travels as it is, see `docs/protocol/format.md`.
 */

import type { Broadcast, EventFrame } from './event-frames.ts'
import type { Role } from './roles.ts'

/**
 * Versions of the protocol, the oldest that is still spoken and what each brought:
 * 1: the first.
 * 2: payloads of `update`, `chunk`, `changes` and `upload` may be deflated.
 * 3: `subscribed` says where the server has lost something, and the client brings it back; `subscribe` says whether payloads may be deflated.
 * 4: payloads of `update` and `changes` may be short bundles; `subscribe` says whether the client takes them. `auth` carries long credentials, and renews them. `access` says what the client may do, `list` asks which documents it may open, and `authors` says who made changes. `subscribe` may ask for a list of documents with some of their fields.
 * 5: the credential in `auth` may have 16 KiB instead of 8. A client may bring back what was lost as a history instead of a snapshot.
 *    A position in `subscribe` may come with a version vector, and `access` says whether the client has changes that the server lacks.
 * 7: one-off events: `broadcast`, `event` and `dropped`.
 */
export const protocolVersions = {
  oldest: 1,
  deflating: 2,
  recovering: 3,
  shortening: 4,
  permitting: 4,
  longCredentials: 5,
  histories: 6,
  comparing: 6,
  events: 7,
  owning: 7,
} as const

/** Required features: a bit that one side sets and the other does not know ends the connection. */
export const features = {
  none: 0,
  /** In `hello`: the credential follows in `auth`. Since version 4. */
  auth: 1,
} as const

export const kinds = {
  hello: 0x01,
  subscribe: 0x02,
  changes: 0x03,
  presence: 0x04,
  unsubscribe: 0x05,
  credit: 0x06,
  ping: 0x07,
  pong: 0x08,
  upload: 0x09,
  auth: 0x0a,
  list: 0x0b,
  broadcast: 0x0c,
  welcome: 0x41,
  subscribed: 0x42,
  update: 0x43,
  chunk: 0x44,
  synced: 0x45,
  ack: 0x46,
  refused: 0x47,
  peers: 0x48,
  closed: 0x49,
  goodbye: 0x4a,
  access: 0x4b,
  listed: 0x4c,
  authors: 0x4d,
  event: 0x4e,
  dropped: 0x4f,
} as const

/** Names the client. The first frame of a connection, due within `helloMsMax`. */
export interface Hello {
  readonly kind: 'hello'
  /** Versions of the protocol that the client speaks. */
  readonly versions: readonly [min: number, max: number]
  readonly features: number
  readonly tenant: string
  /** The replica that writes through this connection. */
  readonly node: string
  /** API key or token; empty where none is needed. */
  readonly credential: string
  /** Name and version of the software, for the log. */
  readonly agent: string
}

/** A credential that is too long for `hello`, right after it; later another one of the same person, before the last one ends. */
export interface Auth {
  readonly kind: 'auth'
  readonly credential: string
}

export interface Welcome {
  readonly kind: 'welcome'
  readonly version: number
  readonly features: number
  /** Scope of every log position. */
  readonly storeId: string
  /** Names this connection in logs and in presence. */
  readonly session: string
  /** The server's clock, microseconds since 1970. */
  readonly serverMicros: number
  readonly frameBytesMax: number
  /** The client sends something at least this often. */
  readonly heartbeatMs: number
  /** Who the client is, by its credential; empty where that says nothing. Absent before version 4. */
  readonly subject?: string
}

/** What a client has of a document already. */
export type From =
  | { readonly by: 'nothing' }
  /** Everything up to a position of the log. */
  | {
      readonly by: 'position'
      readonly storeId: string
      readonly incarnation: string
      readonly version: number
      /** The version vector, which shows whether the log is still the one that the client has read. Since version 6. */
      readonly entries?: readonly (readonly [string, number])[]
    }
  | {
      readonly by: 'vector'
      readonly incarnation: string
      readonly entries: readonly (readonly [string, number])[]
      /** Whether the last role that the client was told is `owner`. Since version 7. */
      readonly owns?: boolean | undefined
    }

/** Part of a transfer that arrived before the connection was lost. */
export interface Resume {
  readonly transfer: string
  readonly offset: number
}

export interface Subscribe {
  readonly kind: 'subscribe'
  /** Number of the request, chosen by the client. */
  readonly request: number
  readonly id: string
  /** Type of the document, which is created as such by the first change if there is none. */
  readonly type: string
  /** The actor that writes here; its changes are not sent back. Empty for a reader. */
  readonly actor: string
  /** Bytes the server may send ahead of `credit`. */
  readonly window: number
  readonly from: From
  readonly resume: Resume | undefined
  /** Whether the server may deflate payloads. Absent before version 3, where the version says so. */
  readonly deflates?: boolean
  /** Whether the client takes short bundles. Absent before version 4. */
  readonly shortens?: boolean
  /** Present for a list of documents: `id` is what their ids begin with, and this says which of them and what of each. See `../lists/list-query.ts`. */
  readonly query?: string
}

/** What a server has stored of the subscriber's actor. */
export interface Known {
  /** The last dot: later changes are to be sent. */
  readonly known: number
  /** The check over the change that ends with it, 0 without one: a copy of the subscriber may have made another. */
  readonly knownCheck: number
}

export interface Subscribed extends Known {
  readonly kind: 'subscribed'
  readonly request: number
  /** Names the document on this connection from now on. */
  readonly handle: number
  /** Empty while the document does not exist. */
  readonly incarnation: string
  readonly version: number
  /** Bytes that the server sends ahead of `credit`: at most what was asked for, unless that is less than a frame. */
  readonly window: number
  /** Whether the server lacks changes that it had sent to this client. It then accepts a snapshot with them. Absent before version 3. */
  readonly isLacking?: boolean
}

export interface Changes {
  readonly kind: 'changes'
  readonly handle: number
  /** Grows by one per batch of a connection and document. */
  readonly batch: number
  /** Tell also that the batch was received, before it is stored. */
  readonly tellReceived: boolean
  /** Begins again after a refusal: batches between the refused one and this one are passed over. */
  readonly restart: boolean
  /** A bundle of changes; or, where the server has lost some, the snapshot that brings them back. */
  readonly payload: Uint8Array
}

/** Part of a batch that is too large for a frame. Parts come in order, and one batch of a connection at a time. */
export interface Upload extends Omit<Changes, 'kind'> {
  readonly kind: 'upload'
  readonly total: number
  readonly offset: number
}

/** Presence of the sender, which is not stored: cursor, name, colour. Empty: gone. */
export interface Presence {
  readonly kind: 'presence'
  readonly handle: number
  readonly state: Uint8Array
}

export interface Unsubscribe {
  readonly kind: 'unsubscribe'
  readonly handle: number
}

/** The client took so many bytes of a document since it subscribed. */
export interface Credit {
  readonly kind: 'credit'
  readonly handle: number
  readonly bytes: number
}

export interface Ping {
  readonly kind: 'ping' | 'pong'
  readonly nonce: number
}

/** Everything between the version before and this one, as a bundle or snapshot. */
export interface Update {
  readonly kind: 'update'
  readonly handle: number
  readonly version: number
  readonly payload: Uint8Array
}

/** Part of an update that is too large for a frame. */
export interface Chunk {
  readonly kind: 'chunk'
  readonly handle: number
  readonly version: number
  /** Names the transfer, so that it can be resumed. */
  readonly transfer: string
  readonly total: number
  readonly offset: number
  readonly payload: Uint8Array
}

/** The client has everything that was there when it subscribed. */
export interface Synced {
  readonly kind: 'synced'
  readonly handle: number
  readonly version: number
}

export type AckLevel = 'received' | 'stored'

/** All batches up to this one have reached the level, but those refused. */
export interface Ack {
  readonly kind: 'ack'
  readonly handle: number
  readonly batch: number
  readonly level: AckLevel
  /** The client has everything up to this position, with what it was sent before and its own changes. 0 where it was only received. */
  readonly version: number
}

/** A batch was not taken, or only its first changes were; or, with batch 0, a subscription was not. */
export interface Refused {
  readonly kind: 'refused'
  /** Handle of the document; number of the request for a subscription. */
  readonly handle: number
  readonly batch: number
  /** So many changes of the batch were stored. */
  readonly accepted: number
  readonly code: string
  readonly message: string
  readonly retryAfterMs: number
  readonly serverMicros: number
}

/** Presence of others that is new; an empty state: gone. */
export interface Peers {
  readonly kind: 'peers'
  readonly handle: number
  readonly peers: readonly { readonly session: string; readonly node: string; readonly state: Uint8Array }[]
}

/** The subscription ended. */
export interface Closed {
  readonly kind: 'closed'
  readonly handle: number
  readonly code: string
  readonly message: string
}

/** Whether a root field may be changed, where that differs from what the role allows. */
export interface FieldAccess {
  readonly name: string
  readonly mayWrite: boolean
}

/** What somebody may do in a document. */
export interface AccessState {
  readonly role: Role
  readonly fields: readonly FieldAccess[]
  /** Where the role comes from, for people. */
  readonly reason: string
  /** Present while the client has stored changes that the server has lost. Says so, for people. Since version 6. */
  readonly lacking?: string | undefined
}

/** What the client may do in the document from now on: sent after `subscribed`, and at each change. */
export interface Access extends AccessState {
  readonly kind: 'access'
  readonly handle: number
}

/** Asks which documents the client may open, and for news of that until the connection ends. Asked again, the list comes whole again. */
export interface List {
  readonly kind: 'list'
}

/** A document that the client may open. The role is `none` once it may not any more, or the document was deleted. */
export interface ListedDocument {
  readonly id: string
  readonly type: string
  readonly role: Role
}

/** The list, or what changed in it, in one frame or several. */
export interface Listed {
  readonly kind: 'listed'
  /** Forget what came before. */
  readonly isFirst: boolean
  /** Nothing that belongs to this follows. */
  readonly isLast: boolean
  readonly documents: readonly ListedDocument[]
  /** Why there is no list; else empty. */
  readonly refusal: string
}

/** The connection ends. Connect again after `retryAfterMs`, spread at random over `windowMs`. */
export interface Goodbye {
  readonly kind: 'goodbye'
  readonly code: string
  readonly message: string
  readonly retryAfterMs: number
  readonly windowMs: number
}

export type ClientFrame = Hello | Auth | Subscribe | Changes | Upload | Presence | Unsubscribe | Credit | Ping | List
export type ServerFrame =
  | Welcome
  | Subscribed
  | Update
  | Chunk
  | Synced
  | Ack
  | Refused
  | Peers
  | Closed
  | Goodbye
  | Ping
/** The changes of an actor from a dot on belong to somebody. */
export interface AuthorName {
  readonly actor: string
  readonly first: number
  /** `user:ID`, or `node:NAME`; empty for nobody that the server could name. */
  readonly who: string
}

/** Who the authors of changes are, before the client gets these. */
export interface Authors {
  readonly kind: 'authors'
  readonly handle: number
  readonly authors: readonly AuthorName[]
}

/** What clients are sent that speak a later version than 3. Apart from the others, for programs that know only those. */
export type LaterServerFrame = Access | Listed | Authors
export type Frame = ClientFrame | ServerFrame | LaterServerFrame | Broadcast | EventFrame
