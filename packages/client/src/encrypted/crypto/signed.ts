/** A signed record is a base64url signature followed by JSON. The signature covers a label and that exact text. */
import { encodeUtf8 } from '@joinery/core'
import { concatBytes } from '@noble/hashes/utils.js'
import { toBytes, toText } from './base64url.ts'
import { type KeyPair, verify } from './key-pair.ts'
import { type Check, parseJson } from './shapes.ts'
import { digest } from './symmetric.ts'

const SIGNATURE_LENGTH = 86

export function signRecord(signer: KeyPair, context: Uint8Array, value: object): string {
  const json = JSON.stringify(value)
  return toText(signer.signature(concatBytes(context, encodeUtf8(json)))) + json
}

/** Leaves out the signature, so that signing again does not create another record. */
export function hashOfRecord(record: string): string {
  return digest(record.slice(SIGNATURE_LENGTH))
}

/** Parses a record without verifying it. */
export function parseRecord<T>(record: string, check: Check): T | undefined {
  // A lone surrogate has no UTF-8 form to hash or verify.
  return /\p{Surrogate}/u.test(record) ? undefined : parseJson<T>(record.slice(SIGNATURE_LENGTH), check)
}

export function isSignedBy(signer: string, context: Uint8Array, record: string): Promise<boolean> {
  const message = concatBytes(context, encodeUtf8(record.slice(SIGNATURE_LENGTH)))
  return verify(signer, message, toBytes(record.slice(0, SIGNATURE_LENGTH)))
}
