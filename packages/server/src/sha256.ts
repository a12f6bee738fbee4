import { sha256 as portable } from '@joinery/core/sha256'

/** Looked up instead of imported, so that the server core also loads in runtimes without this module. */
const native = globalThis.process?.getBuiltinModule?.('node:crypto')

/** Returns the SHA-256 digest of the concatenated parts. Strings are encoded as UTF-8. */
export function sha256(encoding: 'hex' | 'base64url', ...parts: readonly (string | Uint8Array)[]): string {
  if (native) return parts.reduce((hash, part) => hash.update(part), native.createHash('sha256')).digest(encoding)
  return Buffer.from(portable(Buffer.concat(parts.map((part) => Buffer.from(part))))).toString(encoding)
}
