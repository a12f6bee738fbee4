/** The public types of a person's keys and devices. */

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
