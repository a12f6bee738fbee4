/** TLS 1.3 over any byte stream, such as a TCP socket or a proxied WebSocket. */
import { constants } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { connect, createSecureContext, type SecureContext, TLSSocket } from 'node:tls'
import type { Authentication, Role } from './authentication.ts'
import { type NodePublicKey, publicKeyText } from './identity.ts'

/** The same in every version, so that the handshake gets far enough to say what to upgrade. */
const PROTOCOL = 'joinery-node/1'
const EXPORT_LABEL = 'EXPORTER-joinery-node-1'
const EXPORT_BYTES = 32

export function secureContext({ privateKey, certificate }: Authentication): SecureContext {
  return createSecureContext({
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    cert: certificate,
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    sigalgs: 'ed25519',
    secureOptions: constants.SSL_OP_NO_TICKET,
  })
}

/** Information about the peer from the completed TLS handshake. */
export interface SecureEnd {
  readonly key: NodePublicKey | undefined
  /** Exported keying material, known only to the two ends of this connection. */
  readonly exported: Uint8Array
}

/**
 * Wraps a stream in TLS. Certificates are self-signed, so no CA is consulted, and the caller must check the peer's key.
 * TLS still proves that the peer has the matching private key.
 */
export function secureStream(stream: Duplex, role: Role, context: SecureContext): TLSSocket {
  const common = { secureContext: context, rejectUnauthorized: false, ALPNProtocols: [PROTOCOL] }
  if (role === 'accepted') return new TLSSocket(stream, { ...common, isServer: true, requestCert: true })
  return connect({ ...common, socket: stream, checkServerIdentity: () => undefined })
}

/** Reads the peer's key and the keying material. Call it once: Node.js returns a server certificate only once. */
export function secureEnd(socket: TLSSocket): SecureEnd {
  const certificate = socket.getPeerX509Certificate()
  // A resumed TLS session presents no certificate. This transport never offers resumption.
  const key = certificate === undefined || socket.isSessionReused() ? undefined : publicKeyText(certificate.publicKey)
  const exported = socket.exportKeyingMaterial(EXPORT_BYTES, EXPORT_LABEL, Buffer.alloc(0))
  return { key, exported }
}

/** Returns whether ALPN negotiated the node protocol. */
export function speaksNode(socket: TLSSocket): boolean {
  return socket.alpnProtocol === PROTOCOL
}
