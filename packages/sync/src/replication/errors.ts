/** Stable error codes for input that the engine refuses, from peers or from its host. */
export type ReplicationErrorCode =
  /** A message could not be decoded and was ignored. The peer that sent it is broken or malicious. */
  | 'REPLICATION_MALFORMED'
  /** The protocol version is not supported. */
  | 'REPLICATION_VERSION'
  /** A message or payload is too large. Retrying will not help. */
  | 'REPLICATION_TOO_LARGE'
  /** Too much data is waiting to be stored. Try again later. */
  | 'REPLICATION_BUSY'
  /** The document was deleted, so the change cannot be applied. */
  | 'REPLICATION_ENDED'
  /** The node has reached its maximum number of documents. */
  | 'REPLICATION_FULL'
  /**
   * The store accepts no writes until disk space is freed or the node is restarted. The change was not sent to any
   * peer. Once the store has recovered, read the document to check whether the change was stored.
   */
  | 'REPLICATION_STORE'
  /** The stored document cannot be read. It is being fetched from peers, and cannot be changed until it is complete. */
  | 'REPLICATION_DAMAGED'
  /** The cluster requires signatures, but the change comes from a non-signing node or predates signing. */
  | 'REPLICATION_UNSIGNED'
  /** A signature does not match: the change was altered, or made for another document or another incarnation of it. */
  | 'REPLICATION_SIGNATURE'
  /** A change was signed by a node whose key is not on the list of allowed keys. */
  | 'REPLICATION_SIGNER'

export class ReplicationError extends Error {
  override readonly name = 'ReplicationError'
  readonly code: ReplicationErrorCode

  constructor(code: ReplicationErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
