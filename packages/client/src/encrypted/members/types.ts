/** The public types of a document's members. */
import type { Contact, EncryptionProblem, EncryptionState } from '../types.ts'

/** What a member may do. Only owners can change the members. */
export type MemberRole = 'reader' | 'writer' | 'owner'

/** A person who has the key of a document. */
export interface DocumentMember extends Contact {
  /** The role in the key log, which every device enforces. */
  readonly role: MemberRole
  /** Whether the server now shows another identity for this person. Only the devices of owners check this. */
  readonly identityChanged: boolean
}

/** The state of an encrypted document on this device. */
export interface DocumentEncryptionStatus {
  /** Whether the document can be used. */
  readonly state: EncryptionState
  /** The people who have the key. */
  readonly members: readonly DocumentMember[]
  /** Who shared the document, in the states `invited` and `conflict`. Undefined if that cannot be verified. */
  readonly invitedBy: Contact | undefined
  /** What this device could not read or did not accept. Such bytes stay in the document. */
  readonly problems: readonly EncryptionProblem[]
  /** The last failure of background work, such as replacing a key. */
  readonly error: Error | undefined
}

/** Options of `share`. */
export interface ShareOptions {
  /** Defaults to the person's current role, or `writer`. */
  readonly role?: MemberRole
  /** Whether a new member can read earlier versions. Default: true. */
  readonly history?: boolean
  /** The fingerprint that the person must have. Required if their identity has changed. */
  readonly fingerprint?: string
}

/** Manages the members of an encrypted document. All methods that return a promise need a connection. */
export interface DocumentEncryption {
  /** The current status. The object's identity changes only when its content does. */
  readonly status: DocumentEncryptionStatus
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /** Gives a person, such as `user:ben`, the key and a role, or changes their role. If it fails, call it again. */
  share(who: string, options?: ShareOptions): Promise<void>
  /** Revokes a person's role and replaces the key. If it fails, call it again. */
  remove(who: string): Promise<void>
  /** Lists the people who, according to the server, have a role but no key, as after an invitation. */
  waiting(): Promise<readonly string[]>
  /**
   * Accepts an invitation, and future ones from the same person. Does nothing in the state `ready`.
   * @param options.privateEdits required in the state `conflict`: `share` reveals them to all members.
   */
  accept(options?: { readonly privateEdits?: 'share' | 'discard' }): Promise<void>
  /** Leaves the state `forked`. Check `status.members` afterwards, because a removal may have been undone. */
  resolveFork(): Promise<void>
  /** Deletes the envelopes that are reported as `invalid` or `unauthorized`. For owners. */
  discardRejected(): Promise<void>
}
