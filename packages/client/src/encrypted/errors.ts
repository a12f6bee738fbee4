/** Errors of key management. Network and storage failures are reported as `ClientError`. */

/** The error codes of encrypted documents, each with its advice. */
const table = {
  ENCRYPTION_LOCKED: 'This device has no keys: approve it on another device, or use the recovery code.',
  ENCRYPTION_WRONG_CODE: 'The code does not match: check it for typing errors.',
  ENCRYPTION_LAST_DEVICE: 'Only this device has the keys: create a recovery code or approve another device first.',
  ENCRYPTION_NO_IDENTITY: 'The person has no keys yet: they must open the application once.',
  ENCRYPTION_IDENTITY_CHANGED: 'The person has unexpected keys: compare fingerprints, and pass `fingerprint`.',
  ENCRYPTION_NOT_OWNER: 'Only an owner in the key log can change the members.',
  ENCRYPTION_NO_HISTORY: 'This device cannot decrypt that version: choose one that `doc.history()` lists.',
  ENCRYPTION_STATE: 'The operation is not possible in the current state: see `status.state`.',
  ENCRYPTION_UNSUPPORTED: 'The platform lacks Web Crypto with Ed25519: use HTTPS and a current browser.',
} as const

/** The stable error codes of encrypted documents. */
export type EncryptionErrorCode = keyof typeof table

/** An error from managing keys or members. */
export class EncryptionError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'EncryptionError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: EncryptionErrorCode

  constructor(code: EncryptionErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }

  /** A one-sentence suggestion for resolving the error. */
  get advice(): string {
    return table[this.code]
  }
}

export function fail(code: EncryptionErrorCode, message: string): never {
  throw new EncryptionError(code, message)
}
