/** Public-key operations: Ed25519 signatures, and HPKE (RFC 9180) with X-Wing. Public keys are base64url strings. */
import { ed25519 } from '@noble/curves/ed25519.js'
import { loadLater } from '../../common/load-later.ts'
import { EncryptionError } from '../errors.ts'
import { toBytes, toText } from './base64url.ts'
import type * as Hpke from './hpke.ts'
import type { KeyCache } from './key-cache.ts'
import type { Check } from './shapes.ts'
import { derive } from './symmetric.ts'

export const SIGNATURE_BYTES = 64
const KEM_KEY_BYTES = 1_216
const CACHED_KEYS_MAX = 1_000
const WEBKIT_MESSAGE_BYTES_MAX = 60_000

export interface PublicKeys {
  readonly sign: string
  readonly kem: string
}

export const isKemKey: Check = (value) => typeof value === 'string' && toBytes(value).length === KEM_KEY_BYTES

export const loadHpke = (): Promise<typeof Hpke> => loadLater(() => import('./hpke.ts'))

/** The signing and decryption keys of a person, device or recovery code, derived from one seed. */
export class KeyPair {
  readonly seed: Uint8Array
  /** The public signing key, which also identifies the pair. */
  readonly sign: string
  readonly cache: KeyCache | undefined
  readonly #signing: Uint8Array

  constructor(seed: Uint8Array, cache?: KeyCache) {
    this.cache = cache
    this.seed = seed
    this.#signing = derive(seed, 'sign')
    this.sign = toText(ed25519.getPublicKey(this.#signing))
  }

  async publicKeys(): Promise<PublicKeys> {
    return { sign: this.sign, kem: toText(await (await loadHpke()).publicKeyOf(derive(this.seed, 'kem'))) }
  }

  /** Does not use Web Crypto, because a page that is closing cannot wait for a promise. */
  signature(message: Uint8Array): Uint8Array {
    return ed25519.sign(message, this.#signing)
  }

  /** Returns undefined if the secret was not wrapped for this pair and `info`. */
  unwrap(wrapped: string, info: Uint8Array): Promise<Uint8Array | undefined> {
    const open = async () => (await loadHpke()).open(toBytes(wrapped), derive(this.seed, 'kem'), info)
    return this.cache?.get([this.sign, toText(info), toText(toBytes(wrapped))], open) ?? open()
  }
}

/** Returns an empty string for a malformed key. Its owner gets no secret, and cannot block a change of keys. */
export async function wrap(secret: Uint8Array, recipient: PublicKeys, info: Uint8Array): Promise<string> {
  return toText(await (await loadHpke()).seal(secret, toBytes(recipient.kem), info))
}

const imported = new Map<string, Promise<CryptoKey | undefined>>()

type Verifier = (message: Uint8Array, signature: Uint8Array) => Promise<boolean>

/** Uses Web Crypto, which is about eight times as fast as JavaScript. Throws `ENCRYPTION_UNSUPPORTED`. */
export async function verify(signer: string, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
  return (await verifierOf(signer))(message, signature)
}

/** Imports the key first, so that a verification starts as soon as the verifier is called. */
export async function verifierOf(signer: string): Promise<Verifier> {
  if (imported.size > CACHED_KEYS_MAX) imported.clear()
  if (!imported.has(signer)) imported.set(signer, importKey(signer))
  const key = await imported.get(signer)
  return async (message, signature) => {
    if (key === undefined || signature.length !== SIGNATURE_BYTES) return false
    if (isTooLongForWebCrypto(message)) return ed25519.verify(signature, message, toBytes(signer), { zip215: false })
    return crypto.subtle.verify('Ed25519', key, signature as BufferSource, message as BufferSource)
  }
}

/** WebKit on Linux fails at about 64 KiB in a way that a script cannot catch, so the fault cannot be probed for. */
function isTooLongForWebCrypto({ length }: Uint8Array): boolean {
  if (length <= WEBKIT_MESSAGE_BYTES_MAX) return false
  return globalThis.navigator?.vendor === 'Apple Computer, Inc.' && !/^(Mac|iP)/.test(navigator.platform)
}

async function importKey(signer: string): Promise<CryptoKey | undefined> {
  try {
    return await crypto.subtle.importKey('raw', toBytes(signer), 'Ed25519', false, ['verify'])
  } catch (cause) {
    if ((cause as Error).name === 'DataError') return undefined
    throw new EncryptionError('ENCRYPTION_UNSUPPORTED', 'this platform cannot verify Ed25519 signatures', { cause })
  }
}
