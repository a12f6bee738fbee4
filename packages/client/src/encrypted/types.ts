/** The public types of encrypted documents. */
import type { EncryptionLimits } from './limits.ts'

/** Options of `openEncryption`. */
export interface EncryptionOptions {
  /** Selects the encrypted documents: a prefix of their ids, or a predicate. `''` selects all. */
  readonly documents: string | ((id: string) => boolean)
  /**
   * This device's secret: 32 random bytes that must be the same on every start. In browsers it is generated and kept in
   * IndexedDB by default. In Node.js, use `deviceKeyFile` from `@joinery/client/node` or the system's keychain.
   */
  readonly deviceKey?: Uint8Array | Promise<Uint8Array>
  /** The name in `status.devices`, which the server and the tenant's users can see. Defaults to the `nodeId`. */
  readonly deviceName?: string
  /** Whose keys to use, such as `user:ann`, if the client's credential names nobody. */
  readonly person?: string
  /** Returns whether to accept a document from a stranger without asking. The server can invent strangers. */
  readonly acceptFrom?: (inviter: Contact, document: string) => boolean
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<EncryptionLimits>
}

/** A person and their identity. */
export interface Contact {
  /** The person, such as `user:ben`. */
  readonly who: string
  /** Identifies the person's keys. It stays the same when they add or remove devices. */
  readonly fingerprint: string
}

/** A device that has the person's keys. */
export interface EncryptionDevice {
  /** The argument for `removeDevice`. */
  readonly id: string
  /** The `deviceName` with which the device joined. */
  readonly name: string
  /** Whether this is the current device. */
  readonly isCurrent: boolean
}

/** The state of the person's keys on this device. */
export interface IdentityStatus {
  /**
   * `loading` until the keys are found or created, which needs a connection the first time. `locked` if the person has
   * an identity that does not include this device. `forked` if the server's record of it contradicts the device's.
   */
  readonly state: 'loading' | 'ready' | 'locked' | 'forked'
  /** The person's fingerprint, for others to compare. Undefined unless the device has the keys. */
  readonly fingerprint: string | undefined
  /** The person's devices. */
  readonly devices: readonly EncryptionDevice[]
  /** Whether the person has created a recovery code. */
  readonly hasRecoveryCode: boolean
  /** Why the keys could not be loaded or checked. The device keeps trying. */
  readonly error: Error | undefined
}

/** Manages the keys of the person who is signed in. All methods that return a promise need a connection. */
export interface Encryption {
  /** Resolves when `status.state` is no longer `loading`. Waits while offline, and rejects on other errors. */
  readonly loaded: Promise<void>
  /** The current status. The object's identity changes only when its content does. */
  readonly status: IdentityStatus
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /** Creates a recovery code, which replaces any earlier one. It cannot be shown again. */
  createRecoveryCode(): Promise<string>
  /** Unlocks this device with a recovery code. Rejects with `ENCRYPTION_WRONG_CODE`. */
  recover(code: string): Promise<void>
  /** On a locked device, returns the code to pass to `approveDevice` on another. The state then becomes `ready`. */
  requestApproval(): Promise<string>
  /** Gives the person's keys to the device that shows `code`. Rejects with `ENCRYPTION_WRONG_CODE`. */
  approveDevice(code: string): Promise<void>
  /** Removes another device, and replaces the person's key. */
  removeDevice(id: string): Promise<void>
  /** Starts a new identity with only this device. Documents that the device cannot decrypt stay unreadable. */
  resetIdentity(): Promise<void>
  /** Returns the fingerprint that the server shows for a person. Rejects with `ENCRYPTION_NO_IDENTITY`. */
  fingerprintOf(who: string): Promise<string>
  /** Returns the fingerprint that is remembered from sharing with a person or accepting from them, if any. */
  knownFingerprintOf(who: string): string | undefined
}

/** What a member may do. Only owners can change the members. */
export type MemberRole = 'reader' | 'writer' | 'owner'

/** A person who has the key of a document. */
export interface DocumentMember extends Contact {
  /** The role in the key log, which every device enforces. */
  readonly role: MemberRole
  /** Whether the server now shows another identity for this person. Only the devices of owners check this. */
  readonly identityChanged: boolean
}

/** Whether an encrypted document can be used. It is read-only in every state except `ready`. */
export type EncryptionState =
  | 'loading'
  | 'ready'
  /** This device does not have the person's keys. */
  | 'locked'
  /** The server gives this person no role, for example after their removal. */
  | 'no-access'
  /** No owner has shared the current key with this person. */
  | 'waiting-for-key'
  /** A stranger has shared the document. Call `accept` to open it. */
  | 'invited'
  /** Somebody has shared a document under an id that also has private edits of this person. */
  | 'conflict'
  /** The key log has two branches, or lacks an entry that this device has seen. */
  | 'forked'
  /** The document exists as a plain one. */
  | 'not-encrypted'
  /** The document has field types that are not in the schema. Pass `types` to `client.open`. */
  | 'unsupported'

/** Something that a device has noticed in what the server sent. */
export interface EncryptionProblem {
  /** Identifies the cause. */
  readonly code:
    | 'no-key'
    | 'invalid'
    | 'unauthorized'
    | 'unusable'
    | 'missing'
    | 'removed'
    | 'bad-snapshot'
    | 'bad-key-entry'
  /** The number of envelopes or key log entries that are affected. */
  readonly count: number
  /** A human-readable explanation. */
  readonly message: string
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
