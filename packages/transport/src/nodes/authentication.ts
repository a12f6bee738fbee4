/**
 * Mutual authentication of nodes. Both methods use TLS 1.3 with an Ed25519 certificate at each end, and send nothing
 * before the TLS handshake completes.
 *
 * - By key: the certificate holds the node's key, TLS proves possession of it, and an allow list maps it to a name.
 * - By secret (simpler to set up): certificates hold ephemeral keys, and each end proves that it knows the cluster
 *   secret with a MAC over the connection's TLS exporter value (RFC 9266). The secret is never sent, proofs cannot be
 *   replayed, and a man in the middle sees two different exporter values. Anyone with the secret can claim any name.
 */
import { createHmac, type KeyObject, timingSafeEqual } from 'node:crypto'
import { selfSignedCertificate } from './certificate.ts'
import { TransportError, type TransportRefusal } from './errors.ts'
import type { Hello } from './hello.ts'
import { type AllowList, generateIdentity, type NodeIdentity, type NodePublicKey } from './identity.ts'
import { secretBytesMin } from './limits.ts'

export type Role = 'dialled' | 'accepted'

/** The inputs that bind a proof to one connection: the TLS exporter value and both encoded `hello` frames. */
export interface ProofContext {
  readonly exported: Uint8Array
  /** The role of the end that creates the proof. */
  readonly role: Role
  readonly hello: Uint8Array
  readonly otherHello: Uint8Array
}

/** How a node proves its identity and checks that of its peers. */
export interface Authentication {
  /** The key of the TLS certificate. */
  readonly privateKey: KeyObject
  /** The certificate in PEM format. */
  readonly certificate: string
  /** Checks the peer's key before any frame is sent, and periodically while connected. */
  checkKey(key: NodePublicKey | undefined): TransportRefusal | undefined
  /** Checks the name that the peer claims, during the handshake and periodically while connected. */
  checkHello(key: NodePublicKey, hello: Hello): TransportRefusal | undefined
  /** Computes the proof of the cluster secret. Absent if the key alone authenticates a node. */
  readonly prove?: (context: ProofContext) => Uint8Array
}

/** Options of `keyAuthentication`. */
export interface KeyAuthenticationOptions {
  /** This node's key pair. */
  readonly identity: NodeIdentity
  /** Returns the allow list. Called for each new connection and then every second, so the list may change. */
  readonly allow: () => AllowList
}

/** Authenticates nodes by their public keys, which must be on the allow list under their names. */
export function keyAuthentication({ identity, allow }: KeyAuthenticationOptions): Authentication {
  return {
    privateKey: identity.privateKey,
    certificate: selfSignedCertificate(identity.privateKey),
    checkKey: (key) => (key !== undefined && allow().has(key) ? undefined : 'TRANSPORT_KEY_UNKNOWN'),
    checkHello: (key, { node }) => (allow().get(key) === node ? undefined : 'TRANSPORT_NAME_MISMATCH'),
  }
}

/** Authenticates nodes by an unguessable shared secret. Throws `TRANSPORT_IDENTITY` if it is under 32 bytes. */
export function secretAuthentication(secret: Uint8Array): Authentication {
  if (secret.length < secretBytesMin) {
    throw new TransportError('TRANSPORT_IDENTITY', `a secret must have at least ${secretBytesMin} bytes`)
  }
  const { privateKey } = generateIdentity()
  return {
    privateKey,
    certificate: selfSignedCertificate(privateKey),
    checkKey: (key) => (key === undefined ? 'TRANSPORT_TLS' : undefined),
    checkHello: () => undefined,
    prove({ exported, role, hello, otherHello }) {
      const mac = createHmac('sha256', secret).update(`joinery node 1 ${role}\n`).update(exported)
      // Prefix the first `hello` with its length, so that the boundary between the two is unambiguous.
      return mac
        .update(Uint8Array.of(hello.length >> 8, hello.length & 255))
        .update(hello)
        .update(otherHello)
        .digest()
    },
  }
}

/** Compares two proofs in constant time. */
export function sameProof(expected: Uint8Array, given: Uint8Array): boolean {
  return expected.length === given.length && timingSafeEqual(expected, given)
}
