/** The key pair that identifies a node, and the allow list of nodes that may connect to it. */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { TransportError } from './errors.ts'
import { nodeNameBytesMax } from './limits.ts'

/** A public key as written in allow lists: `ed25519:` followed by its 32 bytes in base64url. */
export type NodePublicKey = `ed25519:${string}`

/** The key pair with which a node authenticates itself and signs changes. */
export interface NodeIdentity {
  /** The key that other nodes put on their allow lists. */
  readonly publicKey: NodePublicKey
  /** The Ed25519 private key, which never leaves the node. */
  readonly privateKey: KeyObject
}

/** Maps the public keys that may connect to their node names. */
export type AllowList = ReadonlyMap<NodePublicKey, string>

export function generateIdentity(): NodeIdentity {
  return identityOf(generateKeyPairSync('ed25519').privateKey)
}

/** Reads a private key in PEM, as `identityPem` writes it. Throws `TRANSPORT_IDENTITY`. */
export function readIdentity(pem: string): NodeIdentity {
  try {
    return identityOf(createPrivateKey(pem))
  } catch (cause) {
    if (cause instanceof TransportError) throw cause
    // Omit `cause`, whose message may quote the key.
    throw new TransportError('TRANSPORT_IDENTITY', 'found no private key in PEM format')
  }
}

/** Returns the private key as PEM (PKCS 8). It must be kept secret. */
export function identityPem({ privateKey }: NodeIdentity): string {
  return privateKey.export({ type: 'pkcs8', format: 'pem' }) as string
}

function identityOf(privateKey: KeyObject): NodeIdentity {
  const publicKey = publicKeyText(createPublicKey(privateKey))
  if (publicKey === undefined) throw new TransportError('TRANSPORT_IDENTITY', 'a node key must be an Ed25519 key')
  return { privateKey, publicKey }
}

/** Formats a public key. Returns undefined if it is not an Ed25519 key. */
export function publicKeyText(key: KeyObject): NodePublicKey | undefined {
  if (key.asymmetricKeyType !== 'ed25519') return undefined
  return `ed25519:${key.export({ format: 'jwk' }).x ?? ''}`
}

const KEY_BYTES = 32
const keyShape = /^ed25519:[A-Za-z0-9_-]{43}$/

/** Validates a public key entered by a user. Throws `TRANSPORT_IDENTITY`. */
export function parsePublicKey(text: string): NodePublicKey {
  const isKey = keyShape.test(text) && Buffer.from(text.slice(8), 'base64url').length === KEY_BYTES
  if (!isKey) throw new TransportError('TRANSPORT_IDENTITY', `${JSON.stringify(text)} is not a valid node public key`)
  return text as NodePublicKey
}

/**
 * Parses an allow list with one `NAME ed25519:…` per line, ignoring blank lines and `#` comments. Any invalid line
 * throws `TRANSPORT_IDENTITY` with the line number, because a partly parsed list would not match its author's intent.
 */
export function parseAllowList(text: string): AllowList {
  const names = new Map<NodePublicKey, string>()
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [name, key, ...rest] = line.replace(/#.*/, '').trim().split(/\s+/)
    if (name === undefined || name === '') continue
    const wrong = (what: string) => new TransportError('TRANSPORT_IDENTITY', `line ${at + 1} ${what}`)
    if (key === undefined || rest.length > 0) throw wrong('must consist of a node name and a public key')
    if (!keyShape.test(key)) throw wrong('has an invalid public key')
    if (Buffer.byteLength(name) > nodeNameBytesMax) throw wrong(`has a name of more than ${nodeNameBytesMax} bytes`)
    if (names.has(parsePublicKey(key))) throw wrong('repeats a key from an earlier line')
    names.set(parsePublicKey(key), name)
  }
  return names
}
