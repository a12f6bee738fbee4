/** Connections whose other end is not authenticated yet. */
import type { NodeConnection } from './connection.ts'
import type { NodeTransportLimits } from './limits.ts'

export class PendingHandshakes {
  readonly #limits: NodeTransportLimits
  /** Ordered from oldest to newest. */
  readonly #connections = new Set<NodeConnection>()

  constructor(limits: NodeTransportLimits) {
    this.#limits = limits
  }

  all(): NodeConnection[] {
    return [...this.#connections]
  }

  /** Returns whether this address may start another handshake. */
  hasRoom(remote: string): boolean {
    let same = 0
    for (const connection of this.#connections) if (connection.remote === remote) same += 1
    return same < this.#limits.handshakesPerAddressMax
  }

  add(connection: NodeConnection): void {
    this.#connections.add(connection)
    if (this.#connections.size <= this.#limits.handshakesMax) return
    // Drop the oldest connection. It is the least likely to be legitimate, since a normal handshake is quick.
    const [oldest] = this.#connections
    oldest?.cut({ code: 'TRANSPORT_FULL', detail: 'too many connections are being opened' })
  }

  remove(connection: NodeConnection): void {
    this.#connections.delete(connection)
  }
}
