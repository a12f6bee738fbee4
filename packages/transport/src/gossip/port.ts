/** External gossip, such as Serf, discovers nodes and carries change notifications, but never document data. */
import type { Scheduler } from '@joinery/sync'

/**
 * The node methods that a gossip bridge calls. The input is untrusted: every connection is authenticated, and a false
 * change notification costs only one comparison.
 */
export interface GossipedNode {
  /** Stays connected to this address until the returned function is called. Throws `TRANSPORT_ADDRESS`. */
  join(address: string): () => void
  /** Delivers a change notification: `node` has new data. */
  doorbell(node: string): void
}

/** A node's interface to an external gossip system. */
export interface GossipBridge {
  /** Sends a change notification: this node has written something, and it is durable. */
  ring(): void
  /** Stops the bridge and releases the connections to the nodes that it discovered. */
  stop(): Promise<void>
}

/** Options common to all gossip bridges. */
export interface GossipBridgeOptions {
  /** The node's name, unique within its cluster. */
  readonly node: string
  /** The address advertised to other nodes. Empty if this node only makes outgoing connections. */
  readonly address: string
  /** The local node, which receives discovered addresses and change notifications. */
  readonly peers: GossipedNode
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Returns a random integer from 0 up to, but not including, `bound`. */
  readonly random: (bound: number) => number
}
