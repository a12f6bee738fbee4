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
  /**
   * Set while the server shuts the person out after a restore, although nobody has removed them. Reopening the document
   * or `share` lets them in. Only the devices of owners check this.
   */
  readonly isSuspended?: boolean
}

/** A person whose grant gives more than the key log does. */
export interface WaitingPerson {
  /** The person, such as `user:ben`. */
  readonly who: string
  /** The role that they are waiting for. */
  readonly role: MemberRole
  /** With `confirmation`, an owner must call `share`. With `keys`, one has, and the person has no keys yet. */
  readonly needs: 'confirmation' | 'keys'
}

/** A member whose role in the key log is higher than their grant. */
export interface UngrantedMember {
  /** The person, such as `user:ben`. */
  readonly who: string
  /** The role that the server grants them by name. */
  readonly granted: MemberRole | 'none'
}

/** The state of an encrypted document on this device. */
export interface DocumentEncryptionStatus {
  /** Whether the document can be used. */
  readonly state: EncryptionState
  /** The people who have the key. */
  readonly members: readonly DocumentMember[]
  /** Who waits for the key or for a higher role, according to the server. Only the devices of owners check this. */
  readonly waiting: readonly WaitingPerson[]
  /**
   * The members who lack their grant although it may not have been revoked: a restore may have lost it, or a rule or
   * group may replace it. Call `share` or `remove` for each. Only the devices of owners check this.
   */
  readonly ungranted: readonly UngrantedMember[]
  /** The member who has made themselves an owner, while this device has yet to accept that. */
  readonly takenOverBy: Contact | undefined
  /** Who shared the document, in the states `invited` and `conflict`. Undefined if that cannot be verified. */
  readonly invitedBy: Contact | undefined
  /** What this device could not read or did not accept. Such bytes stay in the document. */
  readonly problems: readonly EncryptionProblem[]
  /** The last failure of background work, such as replacing a key. */
  readonly error: Error | undefined
}

/** Options of `share`. */
export interface ShareOptions {
  /** Defaults to the person's current role, or `writer`. A grant alone gives at most `writer`. */
  readonly role?: MemberRole
  /** Whether a new member can read earlier versions. Default: true. If false, deleted content is purged first. */
  readonly history?: boolean
  /** The fingerprint that the person must have. Required if their identity has changed. */
  readonly fingerprint?: string
  /** If the person has no keys yet, keeps the share pending instead of failing. Default: false. */
  readonly allowPending?: boolean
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
  /**
   * Makes this person an owner if no owner is left who has both their keys and their grant. It needs the grant `owner`,
   * and each other member must accept it.
   */
  takeOver(): Promise<void>
  /** Lists the people who, according to the server, have a role but no key, as after an invitation. */
  waiting(): Promise<readonly string[]>
  /**
   * Accepts an invitation, and future ones from the same person. Does nothing in the state `ready`.
   * @param options.privateEdits required in the state `conflict`: `share` reveals them to all members.
   * @param options.takeover must be true if `status.takenOverBy` is set.
   */
  accept(options?: { readonly privateEdits?: 'share' | 'discard'; readonly takeover?: boolean }): Promise<void>
  /** Leaves the state `forked`. Check `status.members` afterwards, because a removal may have been undone. */
  resolveFork(): Promise<void>
  /**
   * Makes the `unauthorized` envelopes of former writers valid, with whatever they contain. For owners, after a restore
   * that lost a removal.
   */
  keepRejected(): Promise<void>
  /** Deletes the envelopes that are reported as `invalid` or `unauthorized`. For owners. */
  discardRejected(): Promise<void>
}
