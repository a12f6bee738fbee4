import { createHash } from 'node:crypto'

/** Returns the SHA-256 digest of the concatenated parts. Strings are encoded as UTF-8. */
export function sha256(encoding: 'hex' | 'base64url', ...parts: readonly (string | Uint8Array)[]): string {
  return parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest(encoding)
}
