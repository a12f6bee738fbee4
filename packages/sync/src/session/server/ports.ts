/** The interfaces through which a server session accesses its host's documents. */

import type { From, Hello, Known, Listed, Subscribe } from '../wire/frames.ts'
import type { AccessState, Role } from '../wire/roles.ts'
import type { AuthorBoard } from './author-board.ts'
import type { Feed } from './feed.ts'
import type { PresenceBoard } from './presence-board.ts'

/** The identity of a client, as established by the host. */
export interface Principal {
  /** The tenant that the client was admitted to. */
  readonly tenant: string
  /** The name of the client's device. */
  readonly node: string
  /** Id of the key that authenticated the client, if the host uses keys. */
  readonly key?: string
  /** `user:ID` for a person on any device, or `node:NAME` for a device key. Absent if only the tenant is verified. */
  readonly subject?: string
  /** The groups listed in the user's token. */
  readonly groups?: readonly string[]
  /** The role that the key or token gives in every document. A grant or rule can give a stronger one. */
  readonly role?: Role
  /** Patterns of the document ids that the key may access; absent for all documents. */
  readonly documents?: readonly string[]
  /** When the token expires, in milliseconds since 1970. */
  readonly expiresAtMs?: number
  /** When the token was issued, if known. */
  readonly issuedAtMs?: number
  /** The token's id, if it has one. */
  readonly token?: string
}

/** The changes that a replica is missing. */
export interface CatchUp {
  /** Called at least once when the payload has been sent or is no longer needed. */
  readonly release?: () => void
  /** A bundle or a snapshot; empty if nothing is missing. */
  readonly payload: Uint8Array
  /** The log version reached after applying the payload. */
  readonly version: number
  /** Identifies these exact bytes, so that the transfer can resume after a lost connection. */
  readonly transfer: string
  /** The payload covers only changes after this version. Absent if it holds the whole document. */
  readonly after?: number
}

/** A batch of changes that a client asks the host to store. */
export interface Submission {
  /** The authenticated sender. */
  readonly principal: Principal
  /** Whether the client was notified that the host has lost changes, and may therefore restore them. */
  readonly mayRecover: boolean
  /** The schema level to which the sender has converted the changes. */
  readonly level?: number | undefined
  /** Whether a seed is refused if the document has another one. */
  readonly isOnlySeed?: boolean
  /** Identifies the sender, so that its changes are not echoed back. */
  readonly source: object
  /** The document's type: `doc` for one with fields, or the name of a single replicated type. */
  readonly type: string
  /** A bundle of changes, or a snapshot that restores changes the host has lost. */
  readonly payload: Uint8Array
}

/** The outcome of a submission. Without a refusal, all of its changes are stored. */
export interface Verdict {
  /** Number of changes that were stored or already known. */
  readonly accepted: number
  /** The log version after the accepted changes. */
  readonly version: number
  /** A `SessionRefusal` for the changes after the accepted ones. */
  readonly refusal?: unknown
}

/** The current permissions of principals in a document. */
export interface HostedAccess {
  /** Returns a principal's permissions, or undefined if access is unrestricted. */
  of(principal: Principal): AccessState | undefined
  /** Calls `onChange` whenever permissions may have changed. Returns an unsubscribe function. */
  watch(onChange: () => void): () => void
}

/** A document that a host serves to many sessions. */
export interface HostedDocument {
  /** Identifies the document in frames. Equal on all connections, so that encoded frames can be shared. */
  readonly handle: number
  /** Publishes stored changes to the subscribers. */
  readonly feed: Feed
  /** Holds the presence states of the subscribers. */
  readonly presence: PresenceBoard
  /** The author of each actor's changes. Absent if the host does not track authors. */
  readonly authors?: AuthorBoard
  /** The document's permissions. Absent if the host has no access control. */
  readonly access?: HostedAccess
  /** The document's current incarnation; empty if the document does not exist. */
  readonly incarnation: string
  /**
   * Returns the changes that a replica is missing, or the first page of them. Call it again with the returned version
   * for the next page; every call makes progress. Throws `SessionRefusal`.
   */
  catchUp(from: From, resume: string | undefined): Promise<CatchUp>
  /** Resolves when the accepted changes are durable. Rejects only on an internal error of the host. */
  submit(submission: Submission): Promise<Verdict>
  /** Called after a credential renewal. Needed only if the content depends on the client, as in a document list. */
  review?(principal: Principal): void
  /** Called when the session no longer uses the document. */
  release(): void
}

/** The result of opening a document for one session. */
export interface Opened extends Known {
  /** The document, which all of its subscribers share. */
  readonly document: HostedDocument
  /** Whether the server lacks changes that it had sent to this client, because it was restored from a backup. */
  readonly isLacking: boolean
  /** Whether the client's position predates a repair or restore, so that it must resubscribe by version vector. */
  readonly isPositionVoid?: boolean
  /**
   * Set if the client can neither merge its copy nor follow the document, because the document was deleted, has another
   * type or was migrated again. The server reports this incarnation, so that the client sets its copy aside.
   */
  readonly unmergeableAs?: string
  /** Whether the client's incarnation was lost rather than deleted. The client is notified but cannot restore it. */
  readonly isLost?: boolean
  /**
   * Calls `onBack` once the server has recovered the lost changes that this client holds. Returns a cancel function.
   * Present whenever the client holds such changes, even if it is not allowed to restore them.
   */
  readonly whenBack?: ((onBack: () => void) => () => void) | undefined
}

/** Sends a client its document list, or an update to that list. */
export type TellDocuments = (listed: Omit<Listed, 'kind' | 'isLast'>) => void

/** A client's subscription to the list of documents that it may open. */
export interface HostedList {
  /** Called after a credential renewal, which may have changed the client's groups. */
  review(): void
  /** Ends the subscription. */
  stop(): void
}

/** What a `ServerSession` needs from its server: authentication and access to documents. */
export interface SessionHost {
  /**
   * Counts a subscription, in place of the session's budget. Returns a release function, or undefined at a limit.
   * @internal
   */
  reserve?(request: Subscribe): (() => void) | undefined
  /** Identifies the server's store. Versions from different stores cannot be compared. */
  readonly storeId: string
  /** Checks the credential and returns the client's identity. Throws `SessionRefusal`. */
  admit(hello: Hello): Promise<Principal>
  /**
   * Checks an admitted client's new credential. Throws `SessionRefusal`; with `unavailable`, the client keeps its
   * old credential. If this method is absent, clients cannot renew credentials.
   */
  renew?(hello: Hello, principal: Principal): Promise<Principal>
  /** Opens a document for a subscriber. Throws `SessionRefusal`. */
  open(principal: Principal, request: Subscribe): Promise<Opened>
  /** Sends a client the list of documents that it may open, then updates to it. Absent if the host has no list. */
  list?(principal: () => Principal | undefined, tell: TellDocuments): HostedList
}
