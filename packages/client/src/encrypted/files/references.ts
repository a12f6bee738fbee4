/**
 * The `encryption` member of a file value. It repeats the hash, so that it can be recognized in the bytes of a change,
 * whichever field type holds it, and no other content is mistaken for it.
 */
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

/** Returns the hashes of the files of this document that a part refers to. */
export function filesOf(document: string, part: Part): string[] {
  const texts = (part.kind === 'snapshot' ? [part] : part.records).map(({ bytes }) => decoder.decode(bytes))
  const found = new Map(
    texts.flatMap((text) => [...text.matchAll(REFERENCE)].map(([prefix, hash = '']) => [prefix, hash])),
  )
  return [...found].filter(([prefix, hash]) => prefix === prefixOf(document, hash)).map(([, hash]) => hash)
}
