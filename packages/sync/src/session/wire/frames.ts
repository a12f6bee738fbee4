/**
 * The frames of the sync protocol, specified in `docs/protocol/sync.md`. A frame is one transport message: a kind, then
 * its fields in order. Changes, bundles and snapshots use the encoding in `docs/protocol/format.md`.
 */

import type { Broadcast, EventFrame } from './event-frames.ts'
import type { ExtensionFrame, ExtensionRequest } from './extension-frames.ts'
import type { AccessState, Role } from './roles.ts'

/** The version of the sync protocol. Clients and servers of other versions are refused. */
export const protocolVersion = 11

/** Bit flags of required features. A side that receives an unknown bit closes the connection. */
export const features = {
  none: 0,
  /** In `hello`: the credential follows in `auth`. */
  auth: 1,
} as const

/** The byte that identifies each kind of frame on the wire. */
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
  'request-extension': 0x0d,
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
  extension: 0x50,
} as const

/** Identifies the client. Must be the first frame of a connection, and arrive within `helloMsMax`. */
export interface Hello {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'hello'
  /** Versions of the protocol that the client speaks. Every version has this layout, so that it can refuse others. */
  readonly versions: readonly [min: number, max: number]
  /** A bit set of the protocol features that the client requires. The server refuses unknown ones. */
  readonly features: number
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string
  /** The replica that writes through this connection. */
  readonly node: string
  /** API key or token; empty where none is needed. */
  readonly credential: string
  /** Name and version of the software, for the log. */
  readonly agent: string
}

/** Carries a credential too long for `hello`, or renews the same subject's credential before it expires. */
export interface Auth {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'auth'
  /** The API key or token. */
  readonly credential: string
}

/** The server's response to an accepted `Hello`, which completes the handshake. */
export interface Welcome {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'welcome'
  /** The protocol version. */
  readonly version: number
  /** Identifies the server's store. Log positions are valid only within it. */
  readonly storeId: string
  /** Identifies this connection in logs and in presence. */
  readonly session: string
  /** The server's clock, microseconds since 1970. */
  readonly serverMicros: number
  /** The size of the largest frame that the server accepts. */
  readonly frameBytesMax: number
  /** The client must send a frame at least this often. */
  readonly heartbeatMs: number
  /** The subject of the client's credential; empty if it has none. */
  readonly subject: string
}

/** Describes how much of a document the client already has. */
export type From =
  | { readonly by: 'nothing' }
  /** The client has all changes up to a log position. */
  | {
      readonly by: 'position'
      readonly storeId: string
      readonly incarnation: string
      readonly version: number
      /** The client's version vector, which lets the server detect a rolled-back log. */
      readonly entries?: readonly (readonly [string, number])[]
    }
  | {
      readonly by: 'vector'
      readonly incarnation: string
      readonly entries: readonly (readonly [string, number])[]
      /** Whether the client's last known role is `owner`. */
      readonly owns: boolean
    }

/** Where to resume a transfer that was interrupted by a lost connection. */
export interface Resume {
  /** The id of the transfer, as given in its chunks. */
  readonly transfer: string
  /** The number of bytes that the client has already received. */
  readonly offset: number
}

/** Asks the server for a document's missing changes, and then for its live updates. */
export interface Subscribe {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'subscribe'
  /** A number that identifies the request, chosen by the client. */
  readonly request: number
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document type. If the document does not exist, the first change creates it with this type. */
  readonly type: string
  /** The client's actor, whose changes are not echoed back. Empty for a read-only client. */
  readonly actor: string
  /** Number of bytes that the server may send before it must wait for `credit`. */
  readonly window: number
  /** What the client already has, so that the server can send only the rest. */
  readonly from: From
  /** The interrupted transfer to continue, if there is one. */
  readonly resume: Resume | undefined
  /** Whether the server may deflate payloads. */
  readonly deflates: boolean
  /** Whether the client accepts short (delta-encoded) bundles. */
  readonly shortens: boolean
  /** Subscribes to a document list with this query (`../../lists/list-query.ts`). `id` is then an id prefix. */
  readonly query?: string
}

/** The last change by the subscriber's actor that the server has stored. */
export interface Known {
  /** The last stored counter. The client must send all later changes. */
  readonly known: number
  /** The history checksum at `known`, or 0 if none. Detects changes written from a copy of the client's storage. */
  readonly knownCheck: number
}

/** Confirms a subscription, and assigns the document's handle. */
export interface Subscribed extends Known {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'subscribed'
  /** The number from the `subscribe` frame that this responds to. */
  readonly request: number
  /** Identifies the document in later frames on this connection. */
  readonly handle: number
  /** The document's current incarnation; empty if the document does not exist. */
  readonly incarnation: string
  /** The document's current log version. */
  readonly version: number
  /** The granted flow-control window: no more than requested, but at least one frame. */
  readonly window: number
  /** Requests a recovery snapshot, because the server has lost changes that it sent this client. */
  readonly isLacking: boolean
}

/** Sends a batch of local changes to the server. */
export interface Changes {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'changes'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** Sequence number of the batch, counted per connection and document. */
  readonly batch: number
  /** Requests an additional acknowledgement on receipt, before the batch is stored. */
  readonly tellReceived: boolean
  /** True on the first batch resent after a refusal. The server ignores all batches until it sees this flag. */
  readonly restart: boolean
  /** A bundle of changes, or a snapshot that restores changes the server has lost. */
  readonly payload: Uint8Array
}

/** Part of a batch that is too large for a frame. Parts are sent in order, one batch at a time per connection. */
export interface Upload extends Omit<Changes, 'kind'> {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'upload'
  /** The size of the whole payload, in bytes. */
  readonly total: number
  /** The position of this part in the whole payload. */
  readonly offset: number
}

/** The sender's presence, such as cursor, name and colour. Never stored. An empty state removes it. */
export interface Presence {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'presence'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The encoded state, which replaces the previous one. */
  readonly state: Uint8Array
}

/** Ends the subscription to a document. */
export interface Unsubscribe {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'unsubscribe'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
}

/** Flow control: the total bytes of a document that the client has consumed since it subscribed. */
export interface Credit {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'credit'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The cumulative number of bytes consumed. */
  readonly bytes: number
}

/** Checks that the connection is alive. */
export interface Ping {
  /** `ping` asks for a `pong` in response. */
  readonly kind: 'ping' | 'pong'
  /** A number that the `pong` repeats. */
  readonly nonce: number
}

/** All changes between the previous update and `version`, as a bundle or snapshot. */
export interface Update {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'update'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The log version that the client has once it has applied the update. */
  readonly version: number
  /** The bundle or snapshot, which may be deflated. */
  readonly payload: Uint8Array
}

/** Part of an update that is too large for a frame. */
export interface Chunk {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'chunk'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The log version that the client has once it has applied the update. */
  readonly version: number
  /** Names the transfer, so that it can be resumed. */
  readonly transfer: string
  /** The size of the whole payload, in bytes. */
  readonly total: number
  /** The position of this part in the whole payload. */
  readonly offset: number
  /** The bytes of this part. */
  readonly payload: Uint8Array
}

/** Signals that the client has been sent all changes that existed when it subscribed. */
export interface Synced {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'synced'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The log version that the client has reached. */
  readonly version: number
}

/** What an acknowledgement confirms: that a batch has arrived, or that it is durable. */
export type AckLevel = 'received' | 'stored'

/** Cumulative acknowledgement: all batches up to `batch`, except refused ones, have reached `level`. */
export interface Ack {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'ack'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The sequence number of the last batch that is acknowledged. */
  readonly batch: number
  /** Whether the batches have only arrived, or are durable. */
  readonly level: AckLevel
  /** The log version up to which the client has every change, including its own. 0 for level `received`. */
  readonly version: number
}

/** Reports that a batch was refused in whole or in part or, if `batch` is 0, that a subscription was refused. */
export interface Refused {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'refused'
  /** The document handle or, for a refused subscription, the request number. */
  readonly handle: number
  /** The sequence number of the refused batch, or 0 for a refused subscription. */
  readonly batch: number
  /** Number of leading changes in the batch that were stored. */
  readonly accepted: number
  /** The machine-readable reason. See `RefusalCode`. */
  readonly code: string
  /** A human-readable explanation. */
  readonly message: string
  /** How long to wait before retrying; 0 if retrying will not help. */
  readonly retryAfterMs: number
  /** The server's clock in microseconds since 1970, so that the client can correct its own. */
  readonly serverMicros: number
}

/** Presence updates from other clients. An empty state means that the client has left. */
export interface Peers {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'peers'
  /** The number by which frames refer to the document. */
  readonly handle: number
  /** The session, device name and encoded state of each client whose presence has changed. */
  readonly peers: readonly { readonly session: string; readonly node: string; readonly state: Uint8Array }[]
}

/** The subscription ended. */
export interface Closed {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'closed'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The machine-readable reason. See `RefusalCode`. */
  readonly code: string
  /** A human-readable explanation. */
  readonly message: string
}

/** The client's current permissions in a document. Sent after `subscribed` and whenever they change. */
export interface Access extends AccessState {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'access'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
}

/** Subscribes to the list of documents that the client may open. Each request is answered with the whole list. */
export interface List {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'list'
}

/** A document that the client may open. The role is `none` if access was revoked or the document was deleted. */
export interface ListedDocument {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: string
  /** The user's effective role in the document. */
  readonly role: Role
}

/** The document list or an update to it. May span several frames. */
export interface Listed {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'listed'
  /** Whether this frame starts a complete list, which replaces the previous one. */
  readonly isFirst: boolean
  /** Whether this is the last frame of the list or update. */
  readonly isLast: boolean
  /** The entries of the list that this frame carries. */
  readonly documents: readonly ListedDocument[]
  /** The reason why the list was refused; empty otherwise. */
  readonly refusal: string
}

/** Announces a disconnect. The client should reconnect after `retryAfterMs` plus a random share of `windowMs`. */
export interface Goodbye {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'goodbye'
  /** The machine-readable reason. See `RefusalCode`. */
  readonly code: string
  /** A human-readable explanation. */
  readonly message: string
  /** The minimum time to wait before reconnecting. */
  readonly retryAfterMs: number
  /** The period over which clients spread their reconnections. */
  readonly windowMs: number
}

/** Attributes an actor's changes, starting at counter `first`, to an author. */
export interface AuthorName {
  /** The actor id that the changes carry. */
  readonly actor: string
  /** The first of the actor's counters that the attribution covers. */
  readonly first: number
  /** `user:ID` or `node:NAME`; empty if the server does not know the author. */
  readonly who: string
}

/** Announces the authors of changes. Sent before the changes themselves. */
export interface Authors {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'authors'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The author of each actor that the client has not been told about yet. */
  readonly authors: readonly AuthorName[]
}

/** The frames that a client sends. */
export type ClientFrame =
  | Hello
  | Auth
  | Subscribe
  | Changes
  | Upload
  | Presence
  | Unsubscribe
  | Credit
  | Ping
  | List
  | Broadcast
  | ExtensionRequest
/** The frames that a server sends. */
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
  | Access
  | Listed
  | Authors
  | EventFrame
  | ExtensionFrame
/** Any decoded message of the sync protocol, in either direction. */
export type Frame = ClientFrame | ServerFrame
