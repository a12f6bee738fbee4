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
  /**
   * The name in `status.devices`, which the server and the tenant's users can see. Defaults to the browser and system,
   * such as `Firefox on Windows`, and elsewhere to the `nodeId`.
   */
  readonly deviceName?: string
  /** Whose keys to use, such as `user:ann`, if the client's credential names nobody. */
  readonly person?: string
  /** Returns whether to accept a document from a stranger without asking. The server can invent strangers. */
  readonly acceptFrom?: (inviter: Contact, document: string) => boolean
  /**
   * Shows the content of plain documents among `documents`, read-only and in the state `not-encrypted`. The server
   * could have written that content. By default, such a document appears empty.
   */
  readonly readPlain?: boolean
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
  /** The document exists as a plain one. With `readPlain`, it shows content that nobody has signed. */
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
