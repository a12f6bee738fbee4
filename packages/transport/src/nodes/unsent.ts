/** Messages for nodes that are being dialled. */
import type { NodeId } from '@joinery/sync/replication'
import type { NodeTransportLimits } from './limits.ts'

interface Waiting {
  readonly address: string
  readonly messages: Uint8Array[]
  bytes: number
}

export class Unsent {
  readonly #limits: NodeTransportLimits
  readonly #byNode = new Map<NodeId, Waiting>()

  constructor(limits: NodeTransportLimits) {
    this.#limits = limits
  }

  /** Queues a message. Returns false if the node's queue is full. */
  add(node: NodeId, address: string, bytes: Uint8Array): boolean {
    const waiting = this.#byNode.get(node) ?? { address, messages: [], bytes: 0 }
    if (waiting.bytes + bytes.length > this.#limits.dialledBytesMax) return false
    waiting.messages.push(bytes)
    waiting.bytes += bytes.length
    this.#byNode.set(node, waiting)
    return true
  }

  /** Removes and returns the messages queued for a node. */
  take(node: NodeId): readonly Uint8Array[] {
    const waiting = this.#byNode.get(node)
    this.#byNode.delete(node)
    return waiting?.messages ?? []
  }

  /** Drops the messages still queued for an address whose connection has ended. Returns how many were dropped. */
  drop(address: string): number {
    let dropped = 0
    for (const [node, waiting] of this.#byNode) {
      if (waiting.address !== address) continue
      dropped += waiting.messages.length
      this.#byNode.delete(node)
    }
    return dropped
  }
}
