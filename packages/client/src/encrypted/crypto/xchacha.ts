/**
 * Decrypts XChaCha20-Poly1305. Platforms have at most ChaCha20-Poly1305, which gives the same result with the library's
 * HChaCha20 subkey (draft-irtf-cfrg-xchacha-03, section 2), and is about ten times as fast as JavaScript.
 */
import { encodeUtf8 } from '@joinery/core'
import { hchacha, xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { type NodeCrypto, nodeModule } from './node-modules.ts'

export interface Encrypted {
  readonly key: Uint8Array
  readonly nonce: Uint8Array
  /** The ciphertext, followed by the tag. */
  readonly data: Uint8Array
  readonly context: Uint8Array
}

/** Undefined if the data is not authentic, which callers report. */
type Decrypted = Uint8Array | undefined

const NODE_NAME = 'chacha20-poly1305'
const WEB_NAME = 'ChaCha20-Poly1305'
const TAG_BYTES = 16
/** For less data, calling the platform saves too little. */
const NATIVE_BYTES_MIN = 16_384

export function decryptInLibrary({ key, nonce, data, context }: Encrypted): Decrypted {
  try {
    // The copy is aligned, so the library can process words instead of bytes.
    return xchacha20poly1305(key, nonce, context).decrypt(new Uint8Array(data))
  } catch {
    // The library throws for a wrong tag or length.
    return undefined
  }
}

/** Like `decryptInLibrary`, but passes long data to the platform if it has the cipher. */
export async function decryptFastest(encrypted: Encrypted): Promise<Decrypted> {
  if (encrypted.data.length < NATIVE_BYTES_MIN) return decryptInLibrary(encrypted)
  const node = nodeModule('node:crypto')
  if (node?.getCiphers().includes(NODE_NAME)) return decryptInNode(node, toChaCha(encrypted))
  const { SubtleCrypto } = globalThis as { SubtleCrypto?: { supports?(operation: string, name: string): boolean } }
  if (SubtleCrypto?.supports?.('importKey', WEB_NAME)) return decryptInWebCrypto(toChaCha(encrypted))
  return decryptInLibrary(encrypted)
}

const wordsOf = (bytes: Uint8Array): Uint32Array => new Uint32Array(new Uint8Array(bytes).buffer)

function toChaCha({ key, nonce, ...rest }: Encrypted): Encrypted {
  const subkey = new Uint32Array(8)
  hchacha(wordsOf(encodeUtf8('expand 32-byte k')), wordsOf(key), wordsOf(nonce.subarray(0, 16)), subkey)
  return { ...rest, key: new Uint8Array(subkey.buffer), nonce: Uint8Array.of(0, 0, 0, 0, ...nonce.subarray(16)) }
}

function decryptInNode(node: NodeCrypto, { key, nonce, data, context }: Encrypted): Decrypted {
  const decipher = node.createDecipheriv(NODE_NAME, key, nonce, { authTagLength: TAG_BYTES })
  decipher.setAAD(context)
  decipher.setAuthTag(data.subarray(-TAG_BYTES))
  const { buffer, byteOffset, length } = decipher.update(data.subarray(0, -TAG_BYTES))
  try {
    decipher.final()
  } catch {
    // The error for a wrong tag has no code.
    return undefined
  }
  // Callers expect `slice` to copy, which that of a `Buffer` does not.
  return new Uint8Array(buffer, byteOffset, length)
}

async function decryptInWebCrypto({ key, nonce, data, context }: Encrypted): Promise<Decrypted> {
  // The DOM types lack this key format.
  const secret = await crypto.subtle.importKey('raw-secret' as 'raw', key as BufferSource, WEB_NAME, false, ['decrypt'])
  const algorithm = { name: WEB_NAME, iv: nonce, additionalData: context }
  try {
    return new Uint8Array(await crypto.subtle.decrypt(algorithm, secret, data as BufferSource))
  } catch (error) {
    if ((error as Error).name === 'OperationError') return undefined
    throw error
  }
}
