/**
 * A minimal self-signed certificate: TLS requires one, but nodes identify each other only by key. It is derived
 * deterministically from the key and never expires.
 */
import { createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto'
import { der, derTag, derText } from './der.ts'

/** The Ed25519 OID (RFC 8410), used without parameters for both the key and the signature algorithm. */
const ED25519 = Uint8Array.of(0x2b, 0x65, 0x70)
/** `commonName`, RFC 5280 appendix A. */
const COMMON_NAME = Uint8Array.of(0x55, 0x04, 0x03)
const VERSION_3 = Uint8Array.of(2)
const SERIAL = Uint8Array.of(1)
/** The `notAfter` value for a certificate that never expires (RFC 5280 section 4.1.2.5). */
const WITHOUT_END = '99991231235959Z'
const BEGINNING = '200101000000Z'

/** Creates a self-signed certificate for an Ed25519 key, in PEM format. */
export function selfSignedCertificate(privateKey: KeyObject): string {
  const { sequence, set, integer, objectId, utf8String, context0, bitString, utcTime, generalizedTime } = derTag
  const algorithm = der(sequence, der(objectId, ED25519))
  const commonName = der(sequence, der(objectId, COMMON_NAME), derText(utf8String, 'joinery node'))
  const name = der(sequence, der(set, commonName))
  const validity = der(sequence, derText(utcTime, BEGINNING), derText(generalizedTime, WITHOUT_END))
  const publicKey = createPublicKey(privateKey).export({ type: 'spki', format: 'der' })
  const version = der(context0, der(integer, VERSION_3))
  const body = der(sequence, version, der(integer, SERIAL), algorithm, name, validity, name, publicKey)
  // A DER bit string starts with the number of unused bits in its last byte.
  const signature = der(bitString, Uint8Array.of(0), sign(null, body, privateKey))
  return new X509Certificate(der(sequence, body, algorithm, signature)).toString()
}
