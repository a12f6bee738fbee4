/** Combines a node's transports. Each message is sent over a transport that is connected to the recipient. */
import { memberAddressBytesMax, type NodeId } from '@joinery/sync/replication'
import {
  type NodeTransport,
  type NodeTransportEvents,
  type NodeTransportFigures,
  TransportError,
  type TransportPeer,
} from '@joinery/transport/nodes'

/** The separator in a node's list of addresses. */
const BETWEEN = ' '

interface Join {
  readonly transport: NodeTransport
  readonly address: string
  isReached: boolean
}

export class Transports {
  readonly #transports: readonly NodeTransport[]
  /** One for each `join` that is in effect. */
  readonly #joins = new Set<Join>()
  #address = ''

  constructor(transports: readonly NodeTransport[]) {
    this.#transports = transports
  }

  /** Opens all transports and returns the addresses to advertise. If one fails to open, all are closed. */
  async open(events: NodeTransportEvents): Promise<string> {
    try {
      const addresses = await Promise.all(this.#transports.map((transport) => transport.open(events)))
      this.#address = addresses.filter((address) => address !== '').reduce(withAddress, '')
      return this.#address
    } catch (error) {
      await this.close()
      throw error
    }
  }

  /** Throws `TRANSPORT_ADDRESS`. */
  join(address: string): () => void {
    const transport = this.#transports.find(({ schemes }) => schemes.some((scheme) => address.startsWith(scheme)))
    if (transport === undefined) {
      throw new TransportError('TRANSPORT_ADDRESS', `no configured transport supports ${JSON.stringify(address)}`)
    }
    const release = transport.join(address)
    const join = { transport, address, isReached: false }
    this.#joins.add(join)
    return () => {
      this.#joins.delete(join)
      release()
    }
  }

  /** Tells whether there are addresses to join, and whether each has responded at some time. */
  joins(): 'none' | 'pending' | 'reached' {
    if (this.#joins.size === 0) return 'none'
    for (const join of this.#joins) {
      const { transport, address } = join
      join.isReached ||=
        address === this.#address ||
        (transport.hasReached?.(address) ?? transport.peers().some((peer) => peer.address === address))
    }
    return [...this.#joins].every(({ isReached }) => isReached) ? 'reached' : 'pending'
  }

  locate(node: NodeId, addresses: string): void {
    for (const address of addresses.split(BETWEEN)) {
      for (const transport of this.#transports) transport.locate(node, address)
    }
  }

  /** Sends a message, preferring a transport that is already connected to the recipient. */
  send(to: NodeId, bytes: Uint8Array): boolean {
    const connected = this.#transports.find((transport) => transport.reaches(to))
    if (connected !== undefined) return connected.send(to, bytes)
    return this.#transports.some((transport) => transport.send(to, bytes))
  }

  reaches(node: NodeId): boolean {
    return this.#transports.some((transport) => transport.reaches(node))
  }

  peers(): readonly TransportPeer[] {
    return this.#transports.flatMap((transport) => transport.peers())
  }

  figures(): NodeTransportFigures {
    const sum = {
      sentMessages: 0,
      sentBytes: 0,
      receivedMessages: 0,
      receivedBytes: 0,
      droppedMessages: 0,
      waitingBytes: 0,
    }
    for (const transport of this.#transports) {
      const figures = transport.figures()
      for (const name of Object.keys(sum) as (keyof typeof sum)[]) sum[name] += figures[name]
    }
    return sum
  }

  async close(): Promise<void> {
    await Promise.all(this.#transports.map((transport) => transport.close()))
  }
}

/** Appends an address unless the list would get too long, which would make peers refuse this node's updates. */
function withAddress(addresses: string, address: string): string {
  const all = addresses === '' ? address : `${addresses}${BETWEEN}${address}`
  return Buffer.byteLength(all) <= memberAddressBytesMax ? all : addresses
}
