/** Codes that people read and type, in Crockford's base32 alphabet. Each character has 5 bits. */
import { toBytes } from './base64url.ts'

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'

/** Returns one character for each byte, in groups of four. */
export function formatCode(bytes: Uint8Array): string {
  return Array.from(bytes, (byte, i) => (i > 0 && i % 4 === 0 ? '-' : '') + ALPHABET[byte % 32]).join('')
}

/** Ignores case and separators, and corrects letters that look like digits. */
export function normalizeCode(code: string): string {
  return String(code)
    .toUpperCase()
    .replace(/[^\dA-Z]/g, '')
    .replace(/O/g, '0')
    .replace(/[IL]/g, '1')
}

/** @param root the hash of an identity's first entry. */
export function fingerprintOf(root: string): string {
  return formatCode(toBytes(root))
}
