/**
 * The `encryption` member of a file value. It repeats the hash, so that it can be recognized in the bytes of a change,
 * whichever field type holds it, and no other content is mistaken for it.
 */
import { type Carrier, FILES } from '../content/carrier.ts'
import type { Part } from '../content/parts.ts'
import { toBytes, toText } from '../crypto/base64url.ts'
import { digest, KEY_BYTES } from '../crypto/symmetric.ts'

const REFERENCE = /joinery-file\.1\.[\w-]{8}\.([0-9a-f]{64})\./g
const decoder = new TextDecoder()

const prefixOf = (document: string, hash: string): string => `joinery-file.1.${digest(document).slice(0, 8)}.${hash}.`

export function fileReference(document: string, hash: string, key: Uint8Array): string {
  return prefixOf(document, hash) + toText(key)
}

/** Returns undefined unless the reference is for this file of this document. */
export function keyIn(reference: unknown, document: string, hash: string): Uint8Array | undefined {
  const prefix = prefixOf(document, hash)
  if (typeof reference !== 'string' || !reference.startsWith(prefix)) return undefined
  const key = toBytes(reference.slice(prefix.length))
  return key.length === KEY_BYTES ? key : undefined
}

/**
 * Shows the server's collector the files that a part refers to. Hashes are never removed: no device can tell that no
 * other will restore a reference, and one that does so would rely on the entry that it still sees.
 */
export function listFiles(root: Carrier, document: string, part: Part): void {
  for (const { bytes } of part.kind === 'snapshot' ? [part] : part.records) {
    for (const [prefix, hash = ''] of decoder.decode(bytes).matchAll(REFERENCE)) {
      if (!root[FILES].has(hash) && prefix === prefixOf(document, hash)) root[FILES].setLww(hash, true)
    }
  }
}
