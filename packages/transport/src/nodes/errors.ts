/** Stable error codes of node transports, for invalid calls and for refused or failed connections. */
export type TransportErrorCode =
  /** A key, secret or list of keys cannot be used. Nothing was opened. */
  | 'TRANSPORT_IDENTITY'
  /** The transport does not support the address. Use `tcp://HOST:PORT`, `ws://HOST:PORT/PATH` or `wss://…`. */
  | 'TRANSPORT_ADDRESS'
  /** Cannot listen on the address: it is in use or does not belong to this machine. */
  | 'TRANSPORT_UNAVAILABLE'
  /** An outgoing message or incoming frame exceeds the size limit, and was discarded. */
  | 'TRANSPORT_TOO_LARGE'
  /** The transport is not open. */
  | 'TRANSPORT_CLOSED'
  /** The address is unreachable or the connection was interrupted. It will be retried. */
  | 'TRANSPORT_UNREACHABLE'
  /** The peer does not use TLS 1.3 with an Ed25519 certificate: it is not a node, or a proxy intercepts TLS. */
  | 'TRANSPORT_TLS'
  /** The peer did not complete the handshake in time. */
  | 'TRANSPORT_HANDSHAKE_TIMEOUT'
  /** The peer's key is not on this node's allow list. Add it if the peer is trusted. */
  | 'TRANSPORT_KEY_UNKNOWN'
  /** The peer does not know the cluster secret. */
  | 'TRANSPORT_SECRET_WRONG'
  /** The peer's name does not match its key, or equals this node's name. Each node needs its own name and key. */
  | 'TRANSPORT_NAME_MISMATCH'
  /** The other end belongs to another cluster. */
  | 'TRANSPORT_CLUSTER_MISMATCH'
  /** The peer runs a release with another protocol version. Upgrade all nodes to the same release. */
  | 'TRANSPORT_VERSION'
  /** The peer sent an invalid frame. */
  | 'TRANSPORT_MALFORMED'
  /** A connection to this peer already exists and is kept. Harmless: both ends dialled each other. */
  | 'TRANSPORT_DUPLICATE'
  /** The limit on open or pending connections was reached. */
  | 'TRANSPORT_FULL'
  /** Nothing was received for too long, not even a ping. */
  | 'TRANSPORT_SILENT'
  /** The peer has stopped reading. */
  | 'TRANSPORT_STALLED'
  /** The peer exceeds its rate limit, so reading from it is throttled. */
  | 'TRANSPORT_FLOOD'
  /** The Serf agent refused a request. If it requires authentication, pass its `rpc_auth` key. */
  | 'TRANSPORT_SERF_REFUSED'
  /** The optional libp2p packages are not installed. The message has the command that installs them. */
  | 'TRANSPORT_LIBP2P_MISSING'

/** The error codes that can be reported for a single connection. */
export type TransportRefusal = Exclude<
  TransportErrorCode,
  | 'TRANSPORT_IDENTITY'
  | 'TRANSPORT_ADDRESS'
  | 'TRANSPORT_UNAVAILABLE'
  | 'TRANSPORT_CLOSED'
  | 'TRANSPORT_SERF_REFUSED'
  | 'TRANSPORT_LIBP2P_MISSING'
>

export class TransportError extends Error {
  override readonly name = 'TransportError'
  readonly code: TransportErrorCode

  constructor(code: TransportErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
