/** The public types of a person's keys and devices. */

/** A device that has the person's keys. */
export interface EncryptionDevice {
  /** The argument for `removeDevice`. */
  readonly id: string
  /** The `deviceName` with which the device joined. */
  readonly name: string
  /** Whether this is the current device. */
  readonly isCurrent: boolean
  /** When the device joined, as Unix time. Undefined if an earlier release added it. */
  readonly addedAtMs?: number | undefined
}

/** Another identity of the person, whose keys this device lacks. */
export interface MissingKeys {
  /** The fingerprint of that identity. */
  readonly fingerprint: string
  /** The devices that have its keys. Approving or recovering one of them brings the keys back. */
  readonly devices: readonly EncryptionDevice[]
  /** Whether it has a recovery code. Passing that to `recover` brings the keys back. */
  readonly hasRecoveryCode: boolean
}

/** Options of `signOut`. */
export interface SignOutOptions {
  /** `drop` signs out even if encrypted documents have unsent or refused edits, which are then lost. */
  readonly unsent?: 'drop'
  /** `drop` signs out even if no other device or recovery code has the keys. The documents are then lost. */
  readonly lastKeys?: 'drop'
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
  /**
   * The identities from before a reset whose documents this device cannot open although it is `ready`.
   */
  readonly missingKeys?: readonly MissingKeys[]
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
  /**
   * Unlocks this device with a recovery code. A code from before `resetIdentity` unlocks no device, but brings the
   * earlier keys back on one that is `ready`. Rejects with `ENCRYPTION_WRONG_CODE`.
   */
  recover(code: string): Promise<void>
  /** On a locked device, returns the code to pass to `approveDevice` on another. The state then becomes `ready`. */
  requestApproval(): Promise<string>
  /** Gives the person's keys to the device that shows `code`. Rejects with `ENCRYPTION_WRONG_CODE`. */
  approveDevice(code: string): Promise<void>
  /**
   * Removes a device and replaces the person's key, and then the keys of their documents in the background. For the
   * current device, it is the same as `signOut()`.
   */
  removeDevice(id: string): Promise<void>
  /**
   * Closes the encrypted documents, and erases them and the keys from this device, which becomes `locked`. Another
   * device replaces the person's key later. Rejects with `CLIENT_UNSENT`, with `CLIENT_DOCUMENT_OPEN` if another tab
   * has such a document open, and with `ENCRYPTION_LAST_DEVICE` if nothing else has the keys.
   */
  signOut(options?: SignOutOptions): Promise<void>
  /** Starts a new identity with only this device. Documents that the device cannot decrypt stay unreadable. */
  resetIdentity(): Promise<void>
  /** Returns the fingerprint that the server shows for a person. Rejects with `ENCRYPTION_NO_IDENTITY`. */
  fingerprintOf(who: string): Promise<string>
  /** Returns the fingerprint that is remembered from sharing with a person or accepting from them, if any. */
  knownFingerprintOf(who: string): string | undefined
}
