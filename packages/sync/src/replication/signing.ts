/** Synchronous, stateless signing primitives for the engine. On Node.js: SHA-256 and Ed25519 from `node:crypto`. */
export interface Signing {
  /** A collision-resistant hash of `hashBytes` bytes over the concatenated parts. */
  readonly hash: (...parts: readonly Uint8Array[]) => Uint8Array
  /** Signs a digest with this node's key. Returns `signatureBytes` bytes. */
  readonly sign: (digest: Uint8Array) => Uint8Array
  /** Whether a node signed a digest; undefined if the key of that node is not known. */
  readonly verify: (node: string, digest: Uint8Array, signature: Uint8Array) => boolean | undefined
}

/** Size of a SHA-256 hash. */
export const hashBytes = 32
/** Size of an Ed25519 signature. */
export const signatureBytes = 64
/** Size of a signed change's signature block: the previous change's digest plus the signature. */
export const claimBytes: number = hashBytes + signatureBytes

/** Compares two byte arrays. Not constant-time, because it is never used on secrets. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i])
}
