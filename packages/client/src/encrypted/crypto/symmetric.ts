/** Hashing, key derivation and padded encryption: SHA-256, HKDF and XChaCha20-Poly1305. */
import { encodeUtf8 } from '@joinery/core'
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { concatBytes, randomBytes } from '@noble/hashes/utils.js'
import { toBytes, toText } from './base64url.ts'
import { type Check, parseJson } from './shapes.ts'

export const KEY_BYTES = 32
export const NONCE_BYTES = 24
const PADDED_BYTES_MIN = 128
const END = 0x80

/** Encodes a purpose and its context. No label is a prefix of another, so data can follow one directly. */
export function label(purpose: string, ...context: string[]): Uint8Array {
  return encodeUtf8(JSON.stringify(['joinery/1', purpose, ...context]))
}

export function digest(text: string): string {
  return toText(sha256(encodeUtf8(text)))
}

export function derive(secret: Uint8Array, purpose: string, ...context: string[]): Uint8Array {
  return hkdf(sha256, secret, undefined, label(purpose, ...context), KEY_BYTES)
}

/** Splits concatenated keys. */
export function splitKeys(bytes: Uint8Array = new Uint8Array()): Uint8Array[] {
  return Array.from({ length: bytes.length / KEY_BYTES }, (_, i) => bytes.slice(i * KEY_BYTES, (i + 1) * KEY_BYTES))
}

/** Rounds a length up by PADMÉ (Nikitin et al. 2019). */
function paddedLength(length: number): number {
  if (length <= PADDED_BYTES_MIN) return PADDED_BYTES_MIN
  const exponent = 31 - Math.clz32(length)
  const step = 2 ** (exponent - (32 - Math.clz32(exponent)))
  return Math.ceil(length / step) * step
}

export function encrypt(key: Uint8Array, nonce: Uint8Array, plain: Uint8Array, context: Uint8Array): Uint8Array {
  const padded = new Uint8Array(paddedLength(plain.length + 1))
  padded.set(plain)
  padded[plain.length] = END
  return xchacha20poly1305(key, nonce, context).encrypt(padded)
}

/** Returns undefined if the data is not authentic. */
export function decrypt(
  key: Uint8Array,
  nonce: Uint8Array,
  data: Uint8Array,
  context: Uint8Array,
): Uint8Array | undefined {
  try {
    // The copy is aligned, so the library can process words instead of bytes.
    return unpad(xchacha20poly1305(key, nonce, context).decrypt(new Uint8Array(data)))
  } catch {
    // The library throws for a wrong tag or length.
    return undefined
  }
}

function unpad(padded: Uint8Array): Uint8Array | undefined {
  const end = padded.findLastIndex((byte) => byte !== 0)
  return padded[end] === END ? padded.subarray(0, end) : undefined
}

/** Encrypts a JSON value with a random nonce, under a key that is derived for `purpose`. */
export function sealJson(secret: Uint8Array, purpose: string, value: unknown): string {
  const nonce = randomBytes(NONCE_BYTES)
  const plain = encodeUtf8(JSON.stringify(value))
  return toText(concatBytes(nonce, encrypt(derive(secret, 'json', purpose), nonce, plain, new Uint8Array())))
}

/** Returns undefined if the text is not authentic, or its value does not pass `check`. */
export function openJson<T>(secret: Uint8Array, purpose: string, text: string, check?: Check): T | undefined {
  const bytes = toBytes(text)
  const key = derive(secret, 'json', purpose)
  const [nonce, data] = [bytes.subarray(0, NONCE_BYTES), bytes.subarray(NONCE_BYTES)]
  const plain = decrypt(key, nonce, data, new Uint8Array())
  return plain && parseJson<T>(plain, check)
}
