/** Stable error codes for a node. The replication engine has its own `REPLICATION_*` codes. */
export type NodeErrorCode =
  /** The node has not started yet, or is stopping. Nothing was done. */
  | 'NODE_STOPPED'
  /** The name of a document is empty, too long or contains control characters. */
  | 'NODE_DOCUMENT_INVALID'
  /** There is no such document on this node, or it was deleted. */
  | 'NODE_DOCUMENT_MISSING'
  /** The store can be shared between processes, but a node needs exclusive access. Use SQLite, LevelDB or memory. */
  | 'NODE_STORE_SHARED'
  /** The store has signed changes but the node does not sign, or vice versa. A cluster cannot switch modes. */
  | 'NODE_STORE_SIGNING'
  /** No peer confirmed the change in time. The change is stored locally and resent until a peer has it. */
  | 'NODE_NOT_REPLICATED'
  /** No peer received all of this node's data in time. The node stays in the cluster to avoid data loss. */
  | 'NODE_NOT_HANDED_OVER'
  /** The presence state is too large. The previous state remains in effect. */
  | 'NODE_PRESENCE_TOO_LARGE'
  /** No node responds on the control socket. */
  | 'NODE_NOT_RUNNING'
  /** A request has an unknown endpoint, an invalid body or an unsuitable argument. Nothing was done. */
  | 'NODE_REQUEST_INVALID'
  /** A key, secret or allow-list file is unreadable or invalid, or a key or secret is accessible to other users. */
  | 'NODE_KEY_FILE'

/** An error of a node, with a stable code. */
export class NodeError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'NodeError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: NodeErrorCode

  constructor(code: NodeErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** An error received from a node's control socket, with a node, engine, transport or operation error code. */
export class NodeRefusal extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'NodeRefusal'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}
