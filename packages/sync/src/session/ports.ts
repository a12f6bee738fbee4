/** What a server session needs from its host: documents. */

import type { AuthorBoard } from './author-board.ts'
import type { Feed } from './feed.ts'
import type { AccessState, From, Hello, Known, Listed, Subscribe } from './frames.ts'
import type { PresenceBoard } from './presence-board.ts'
import type { SessionRefusal } from './refusal.ts'
import type { Role } from './roles.ts'

/** The client at the other end, as the host knows it. */
export interface Principal {
  readonly tenant: string
  readonly node: string
  /** Id of the key that vouches for them, where the host has keys. */
  readonly key?: string
  /** Who it is, on all of their devices: `user:ID` for people, `node:NAME` for a device with a key of its own. Absent where nobody vouches for more than the tenant. */
  readonly subject?: string
  /** Groups that the person belongs to, as their token names them. */
  readonly groups?: readonly string[]
  /** What the key or token allows at most, or in documents that grant nothing. */
  readonly role?: Role
  /** Patterns of the documents that the key reaches; absent for all. */
  readonly documents?: readonly string[]
  /** When the token ends, in milliseconds since 1970. */
  readonly expiresAtMs?: number
  /** When it was issued, if it says so. */
  readonly issuedAtMs?: number
  /** Its id, if it has one. */
  readonly token?: string
}

/** What a replica lacks. */
export interface CatchUp {
  /** A bundle or a snapshot; empty when nothing is lacking. */
  readonly payload: Uint8Array
  /** Version of the log that it leads to. */
  readonly version: number
  /** Names exactly these bytes, so that a lost connection need not fetch them again from the start. */
  readonly transfer: string
  /** It says nothing of what was stored up to this version. Absent where it is the whole. */
  readonly after?: number
}

export interface Submission {
  readonly principal: Principal
  /** Whether the session was told that the host lacks something, and may bring it back. */
  readonly mayRecover: boolean
  /** Tells whose changes they are, so that they are not sent back. */
  readonly source: object
  readonly type: string
  /** A bundle of changes, or a snapshot that brings back what the host has lost. */
  readonly payload: Uint8Array
}

/** What became of a submission: all of it is stored when there is no refusal. */
export interface Verdict {
  /** Changes stored, or known before. */
  readonly accepted: number
  /** Version of the log with them. */
  readonly version: number
  /** A `SessionRefusal` for what comes after the accepted ones. */
  readonly refusal?: unknown
}

/** What principals may do in a document, as it is at the moment. */
export interface HostedAccess {
  /** Undefined where nothing is forbidden. */
  of(principal: Principal): AccessState | undefined
  /** Calls back when an answer may be another one, until the returned function is called. */
  watch(onChange: () => void): () => void
}

/** A document that a host serves to many sessions. */
export interface HostedDocument {
  /** Names the document in frames, on every connection of this host alike, so that one frame serves all. */
  readonly handle: number
  readonly feed: Feed
  readonly presence: PresenceBoard
  /** Absent where a host does not know whose changes are. */
  readonly authors?: AuthorBoard
  /** Absent where a host forbids nothing. */
  readonly access?: HostedAccess
  /** Empty while the document does not exist. */
  readonly incarnation: string
  /**
   * What a replica lacks, or the first part of it: asked again with the version that it leads to, it answers what follows. Each
   * answer leads further. Throws `SessionRefusal`.
   */
  catchUp(from: From, resume: string | undefined): Promise<CatchUp>
  /** Resolves when what it accepts is durable. Never rejects but by a fault of the host. */
  submit(submission: Submission): Promise<Verdict>
  /** The client has another credential. Only where what it is sent depends on that, as in a list of documents. */
  review?(principal: Principal): void
  /** The session has gone. */
  release(): void
}

/** A document as one session found it. */
export interface Opened extends Known {
  readonly document: HostedDocument
  /** Whether the server lacks changes that it had sent to this client, because it was restored from a backup. */
  readonly isLacking: boolean
  /** The log position that the client gave is from before a repair or a restore. It is told version 0, so it gives its version vector. */
  readonly isPositionVoid?: boolean
  /**
   * Set if the client's copy cannot be merged with a document that it cannot follow either: one that is deleted, has
   * another type or was migrated again. The client is told of the incarnation `as`, so that it sets its copy aside.
   * One that would drop the copy instead gets the refusal.
   */
  readonly unmergeable?: { readonly as: string; readonly refusal: SessionRefusal }
  /** The client has another incarnation, which was never deleted here. It is told so, but cannot bring it back. */
  readonly isLost?: boolean
  /**
   * Present if the client has changes that the server has lost, whether or not it may bring them back. Calls back when
   * all of them are stored, unless the returned function was called before.
   */
  readonly whenBack?: ((onBack: () => void) => () => void) | undefined
}

/** Sends a client its list of documents, or what changed in it. */
export type TellDocuments = (listed: Omit<Listed, 'kind' | 'isLast'>) => void

/** The list of documents that one client may open, which it is told of until that is stopped. */
export interface HostedList {
  /** The client has another credential, which may name other groups. */
  review(): void
  stop(): void
}

export interface SessionHost {
  readonly storeId: string
  /** Checks the credential and answers the client. Throws `SessionRefusal`. */
  admit(hello: Hello): Promise<Principal>
  /**
   * Checks another credential of a client that was admitted. Throws `SessionRefusal`; `unavailable` leaves the client what it had. Without this, clients
   * cannot renew their credential.
   */
  renew?(hello: Hello, principal: Principal): Promise<Principal>
  /** Throws `SessionRefusal`. */
  open(principal: Principal, request: Subscribe): Promise<Opened>
  /** Tells a client which documents it may open, and what changes in that. Absent where a host has no list. */
  list?(principal: () => Principal | undefined, tell: TellDocuments): HostedList
}
