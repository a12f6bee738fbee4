/**
 * An envelope is an encrypted, signed message. `docs/protocol/encryption.md` specifies the format.
 *
 *     nonce (24)  kind (1)  reference (6)  position (2)  ciphertext  signature (64)
 */
import { concatBytes, randomBytes } from '@noble/hashes/utils.js'
import { toBytes, toText } from '../crypto/base64url.ts'
import { type KeyPair, SIGNATURE_BYTES, verifierOf } from '../crypto/key-pair.ts'
import { decrypt, derive, encrypt, label, NONCE_BYTES } from '../crypto/symmetric.ts'

const KINDS = ['changes', 'pack', 'snapshot', 'presence', 'event', 'marker'] as const
export type Kind = (typeof KINDS)[number]

/** Identifies the key and the author of an envelope. */
export interface Address {
  /** The beginning of the hash of a key log entry, or of the id of a private epoch. */
  readonly reference: string
  /** The author's index among the members after that entry. */
  readonly position: number
}

export interface Header extends Address {
  /** An authentic envelope of an unknown kind is from a later format. */
  readonly kind: Kind | 'unknown'
}

export interface EnvelopeKey {
  readonly document: string
  readonly epoch: string
  readonly key: Uint8Array
  /** The author's public key. */
  readonly sign: string
}

export interface Sealer extends Address, Omit<EnvelopeKey, 'sign'> {
  readonly pair: KeyPair
  /** The salt of a private epoch, which must be stored with the envelope. */
  readonly salt?: string
}

const REFERENCE_AT = NONCE_BYTES + 1
const POSITION_AT = REFERENCE_AT + 6
const HEADER_BYTES = POSITION_AT + 2

export function referenceTo(hash: string): string {
  return hash.slice(0, 8)
}

export function sealEnvelope(sealer: Sealer, kind: Kind, body: Uint8Array): Uint8Array {
  const { document, epoch, key, pair, reference, position } = sealer
  const nonce = randomBytes(NONCE_BYTES)
  const header = Uint8Array.of(...nonce, KINDS.indexOf(kind) + 1, ...toBytes(reference), position >> 8, position)
  const context = concatBytes(label('envelope', document, epoch, pair.sign), header)
  const ciphertext = encrypt(cipherKeyOf(key), nonce, body, context)
  return concatBytes(header, ciphertext, pair.signature(concatBytes(context, ciphertext)))
}

/** Reads the header of an envelope or its base64url text, without verifying it. Returns undefined if too short. */
export function readHeader(envelope: Uint8Array | string): Header | undefined {
  const bytes = typeof envelope === 'string' ? toBytes(envelope.slice(0, (HEADER_BYTES / 3) * 4)) : envelope
  if (bytes.length < HEADER_BYTES) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  const kind = KINDS[view.getUint8(NONCE_BYTES) - 1] ?? 'unknown'
  const reference = toText(bytes.subarray(REFERENCE_AT, POSITION_AT))
  return { kind, reference, position: view.getUint16(POSITION_AT) }
}

/** Returns the body, or undefined if the envelope is not authentic. */
export async function openEnvelope(
  { document, epoch, key, sign }: EnvelopeKey,
  bytes: Uint8Array,
): Promise<Uint8Array | undefined> {
  const context = concatBytes(label('envelope', document, epoch, sign), bytes.subarray(0, HEADER_BYTES))
  const ciphertext = bytes.subarray(HEADER_BYTES, -SIGNATURE_BYTES)
  const verifier = await verifierOf(sign)
  // Web Crypto can verify on another thread meanwhile.
  const isSigned = verifier(concatBytes(context, ciphertext), bytes.subarray(-SIGNATURE_BYTES))
  const body = decrypt(cipherKeyOf(key), bytes.subarray(0, NONCE_BYTES), ciphertext, context)
  return (await isSigned) ? body : undefined
}

const cipherKeys = new WeakMap<Uint8Array, Uint8Array>()

function cipherKeyOf(epochKey: Uint8Array): Uint8Array {
  const key = cipherKeys.get(epochKey) ?? derive(epochKey, 'envelope key')
  cipherKeys.set(epochKey, key)
  return key
}
