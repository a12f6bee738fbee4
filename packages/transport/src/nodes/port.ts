/**
 * The interface of transports between nodes. A transport authenticates peers, delivers complete messages of bounded
 * size, and drops messages rather than queueing them without bound. It may lose messages, or reorder them across
 * connections. It manages its own connections, including reconnects.
 */
import type { NodeId } from '@joinery/sync/replication'
import type { TransportRefusal } from './errors.ts'

/** An authenticated peer. */
export interface TransportPeer {
  /** The node's name, unique within its cluster. */
  readonly node: NodeId
  /** The region that the peer reports. Not verified. */
  readonly region: string
  /** The peer's advertised address; empty if it accepts no connections. */
  readonly address: string
}

/** Callbacks from a transport to its host. They must not throw. */
export interface NodeTransportEvents {
  /** Called with a message of at most `messageBytesMax` bytes. The transport does not reuse the buffer. */
  message(from: NodeId, bytes: Uint8Array): void
  /** Called when a node becomes reachable. Not repeated for that node until after `disconnected`. */
  connected(peer: TransportPeer): void
  disconnected(node: NodeId): void
  /** Called when a connection fails, is refused or has a problem that an operator should know about. */
  refused(code: TransportRefusal, who: RefusedEnd): void
}

/** The known details of a refused or failed connection. */
export interface RefusedEnd {
  /** The authenticated or dialled node. */
  readonly node?: NodeId
  /** The dialled address, or the source address of an accepted connection. */
  readonly remote?: string
  /** A human-readable description for the log. */
  readonly detail?: string
}

/** Counters since the transport was opened. */
export interface NodeTransportFigures {
  /** The number of messages sent to all peers. */
  readonly sentMessages: number
  /** The bytes sent to all peers. */
  readonly sentBytes: number
  /** The number of messages received from all peers. */
  readonly receivedMessages: number
  /** The bytes received from all peers. */
  readonly receivedBytes: number
  /** Number of messages dropped because the node was unreachable or the buffer was full. */
  readonly droppedMessages: number
  /** Bytes currently waiting to be sent. */
  readonly waitingBytes: number
}

/** Carries messages between nodes. Implement it to replicate over another kind of connection. */
export interface NodeTransport {
  /** The address schemes that this transport can dial, such as `tcp:`. */
  readonly schemes: readonly string[]
  /** Starts the transport. Resolves to the address to advertise, or `''` if none. Throws `TransportError`. */
  open(events: NodeTransportEvents): Promise<string>
  /**
   * Stays connected to whichever node is at this address, until `close` or the returned function is called. That
   * function stops redialling; an open connection remains while it is in use. Throws `TRANSPORT_ADDRESS`.
   */
  join(address: string): () => void
  /** Whether a node, possibly this one, has responded at a joined address. Default: whether a peer advertises it. */
  hasReached?(address: string): boolean
  /** Records a node's address, to be dialled when there is a message for it. Invalid addresses are ignored. */
  locate(node: NodeId, address: string): void
  /**
   * Queues a message. Returns false if it was dropped because the node is unreachable or the buffer is full. True does
   * not guarantee delivery. Throws `TRANSPORT_TOO_LARGE`.
   */
  send(to: NodeId, bytes: Uint8Array): boolean
  /** Returns whether there is an open connection to `node`. */
  reaches(node: NodeId): boolean
  /** Returns the currently connected peers. */
  peers(): readonly TransportPeer[]
  /** Returns the traffic counters. */
  figures(): NodeTransportFigures
  /** Flushes buffered messages on a best-effort basis, and closes all connections. Idempotent. */
  close(): Promise<void>
}
