/** A transport of authenticated connections over any `Wire`: at most one per node, opened on demand. */
import type { Duplex } from 'node:stream'
import type { SecureContext } from 'node:tls'
import type { Scheduler } from '@joinery/sync'
import type { NodeId } from '@joinery/sync/replication'
import type { Authentication } from './authentication.ts'
import { type ConnectionContext, type ConnectionEnd, NodeConnection } from './connection.ts'
import { Dials } from './dials.ts'
import { TransportError, type TransportRefusal } from './errors.ts'
import { type Hello, instanceBytes } from './hello.ts'
import { clusterNameBytesMax, type NodeTransportLimits, nodeNameBytesMax, nodeTransportLimits } from './limits.ts'
import { Links } from './links.ts'
import { PendingHandshakes } from './pending-handshakes.ts'
import type { NodeTransport, NodeTransportEvents, NodeTransportFigures, TransportPeer } from './port.ts'
import { secureContext } from './secure-stream.ts'
import { Unsent } from './unsent.ts'
import type { Wire } from './wire.ts'

/** Options shared by the TCP and WebSocket node transports. */
export interface SecureTransportOptions {
  /** This node's name, 1 to 128 bytes. With key authentication, it must match the allow lists of its peers. */
  readonly node: NodeId
  /** This node's region, which it announces to its peers. */
  readonly region: string
  /** The cluster name, 1 to 128 bytes. Nodes of other clusters are refused. */
  readonly cluster: string
  /** The result of `secretAuthentication` or `keyAuthentication`. */
  readonly authentication: Authentication
  /** Must use a monotonic clock. */
  readonly scheduler: Scheduler
  /** Returns `count` random bytes. */
  readonly randomBytes: (count: number) => Uint8Array
  /** The address to advertise instead of the listen address, when behind a proxy or listening on all interfaces. */
  readonly advertise?: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<NodeTransportLimits>
}

const TEND_MS = 1_000
const CLOSE_MS = 1_500

export function secureTransport(wire: Wire, options: SecureTransportOptions): NodeTransport {
  return new SecureTransport(wire, options)
}

class SecureTransport implements NodeTransport, ConnectionContext {
  readonly schemes: readonly string[]
  readonly authentication: Authentication
  readonly secureContext: SecureContext
  readonly scheduler: Scheduler
  readonly limits: NodeTransportLimits
  readonly #wire: Wire
  readonly #options: SecureTransportOptions
  readonly #instance: Uint8Array
  readonly #links: Links
  readonly #handshakes: PendingHandshakes
  readonly #dials: Dials
  readonly #unsent: Unsent
  /** Node addresses, least recently updated first. */
  readonly #addresses = new Map<NodeId, string>()
  readonly #counted = { sentMessages: 0, sentBytes: 0, receivedMessages: 0, receivedBytes: 0, droppedMessages: 0 }
  #events: NodeTransportEvents | undefined
  #address = ''
  #state: 'new' | 'open' | 'closed' = 'new'
  #stopTending: () => void = () => {}

  constructor(wire: Wire, options: SecureTransportOptions) {
    checkNames(options)
    if (options.advertise !== undefined) wire.check(options.advertise)
    this.#wire = wire
    this.#options = options
    this.schemes = wire.schemes
    this.authentication = options.authentication
    this.secureContext = secureContext(options.authentication)
    this.scheduler = options.scheduler
    this.limits = { ...nodeTransportLimits, ...options.limits }
    this.#instance = options.randomBytes(instanceBytes)
    this.#links = new Links(options.node, this.#instance, this.limits)
    this.#handshakes = new PendingHandshakes(this.limits)
    this.#unsent = new Unsent(this.limits)
    this.#dials = new Dials({
      scheduler: options.scheduler,
      limits: this.limits,
      random: (bound) => randomBelow(bound, options.randomBytes),
      connect: (address) => this.#dial(address),
      isLinked: (node) => this.reaches(node),
    })
  }

  async open(events: NodeTransportEvents): Promise<string> {
    if (this.#state !== 'new') throw new TransportError('TRANSPORT_CLOSED', 'a transport can only be opened once')
    this.#state = 'open'
    this.#events = events
    const address = await this.#wire.listen(
      (stream, remote) => this.#accept(stream, remote),
      ({ message }) => events.refused('TRANSPORT_FULL', { detail: `cannot accept a connection: ${message}` }),
    )
    this.#address = this.#options.advertise ?? address
    this.#tendAgain()
    return this.#address
  }

  join(address: string): () => void {
    this.#wire.check(address)
    return this.#state === 'open' ? this.#dials.keep(address) : () => {}
  }

  hasReached(address: string): boolean {
    return this.#dials.hasReached(address)
  }

  locate(node: NodeId, address: string): void {
    if (node === this.#options.node || !this.schemes.some((scheme) => address.startsWith(scheme))) return
    this.#addresses.delete(node)
    if (this.#addresses.size >= this.limits.addressesMax) {
      const [oldest] = this.#addresses.keys()
      if (oldest !== undefined) this.#addresses.delete(oldest)
    }
    this.#addresses.set(node, address)
  }

  send(to: NodeId, bytes: Uint8Array): boolean {
    if (bytes.length > this.limits.messageBytesMax) {
      throw new TransportError(
        'TRANSPORT_TOO_LARGE',
        `expected at most ${this.limits.messageBytesMax} bytes, got ${bytes.length}`,
      )
    }
    const sent = this.#state === 'open' && this.#send(to, bytes)
    if (!sent) this.#counted.droppedMessages += 1
    return sent
  }

  #send(to: NodeId, bytes: Uint8Array): boolean {
    const link = this.#links.of(to)
    if (link !== undefined) return this.#sendOver(link, bytes)
    const address = this.#addresses.get(to)
    if (address === undefined || !isAddress(this.#wire, address) || !this.#dials.reach(address)) return false
    return this.#unsent.add(to, address, bytes)
  }

  #sendOver(link: NodeConnection, bytes: Uint8Array): boolean {
    if (!link.send(bytes)) return false
    this.#counted.sentMessages += 1
    this.#counted.sentBytes += bytes.length
    return true
  }

  reaches(node: NodeId): boolean {
    return this.#links.of(node) !== undefined
  }

  peers(): readonly TransportPeer[] {
    return this.#links.all().map(peerOf)
  }

  figures(): NodeTransportFigures {
    const waitingBytes = this.#links.all().reduce((sum, link) => sum + link.waitingBytes, 0)
    return { ...this.#counted, waitingBytes }
  }

  async close(): Promise<void> {
    const wasOpen = this.#state === 'open'
    this.#state = 'closed'
    if (!wasOpen) return
    this.#stopTending()
    this.#dials.close()
    const open = [...this.#links.all(), ...this.#handshakes.all()]
    for (const connection of open) connection.close()
    await Promise.race([
      this.#wire.close(),
      new Promise<void>((resolve) => void this.scheduler.after(CLOSE_MS, resolve)),
    ])
  }

  hello(): Hello {
    const { cluster, node, region } = this.#options
    const { messageBytesMax } = this.limits
    return { cluster, node, region, address: this.#address, instance: this.#instance, messageBytesMax }
  }

  #accept(stream: Duplex, remote: string): void {
    if (this.#state !== 'open') {
      stream.destroy()
      return
    }
    if (!this.#handshakes.hasRoom(remote)) {
      stream.on('error', () => {
        // Ignore errors: the connection is being refused, and the refusal is reported below.
      })
      stream.destroy()
      this.#events?.refused('TRANSPORT_FULL', {
        remote,
        detail: 'too many connections are being opened from this address',
      })
      return
    }
    this.#handshakes.add(new NodeConnection(this, stream, 'accepted', remote))
  }

  #dial(address: string): NodeConnection | undefined {
    if (this.#links.isFull) return undefined
    const connection = new NodeConnection(this, this.#wire.dial(address), 'dialled', address)
    this.#handshakes.add(connection)
    return connection
  }

  admit(connection: NodeConnection, peer: Hello): TransportRefusal | undefined {
    return this.#links.refusalOf(connection, peer)
  }

  opened(connection: NodeConnection): void {
    const peer = connection.peer as Hello
    this.#handshakes.remove(connection)
    const replaced = this.#links.put(connection, peer)
    this.#dials.reached(connection, peer.node)
    if (peer.address !== '') this.locate(peer.node, peer.address)
    const isOther = replaced !== undefined && !sameBytes((replaced.peer as Hello).instance, peer.instance)
    if (isOther) this.#events?.disconnected(peer.node)
    replaced?.retire()
    if (replaced === undefined || isOther) this.#events?.connected(peerOf(connection))
    for (const bytes of this.#unsent.take(peer.node)) {
      if (!this.#sendOver(connection, bytes)) this.#counted.droppedMessages += 1
    }
  }

  message(connection: NodeConnection, bytes: Uint8Array): void {
    this.#counted.receivedMessages += 1
    this.#counted.receivedBytes += bytes.length
    this.#events?.message((connection.peer as Hello).node, bytes)
  }

  flooded(connection: NodeConnection): void {
    this.#refused('TRANSPORT_FLOOD', connection, 'the peer exceeded its rate limit and is being throttled')
  }

  closed(connection: NodeConnection, { code, detail, saidBy }: ConnectionEnd): void {
    const { peer } = connection
    this.#handshakes.remove(connection)
    const wasLinked = this.#links.remove(connection)
    if (code !== undefined && code !== 'TRANSPORT_DUPLICATE' && this.#state === 'open') {
      this.#refused(code, connection, detail)
    }
    const node = peer?.node ?? (saidBy === '' ? undefined : saidBy)
    this.#dials.ended(connection, node)
    if (connection.role === 'dialled') this.#counted.droppedMessages += this.#unsent.drop(connection.remote)
    if (!wasLinked || peer === undefined) return
    this.#events?.disconnected(peer.node)
    this.#dials.lost(peer.node)
  }

  #refused(code: TransportRefusal, { peer, remote }: NodeConnection, detail: string): void {
    this.#events?.refused(code, { remote, detail, ...(peer !== undefined && { node: peer.node }) })
  }

  #tendAgain(): void {
    const fromMs = this.scheduler.nowMs()
    this.#stopTending = this.scheduler.after(TEND_MS, () => {
      const nowMs = this.scheduler.nowMs()
      const stoodStill = nowMs - fromMs >= 2 * TEND_MS
      for (const connection of [...this.#links.all(), ...this.#handshakes.all()]) {
        if (stoodStill) connection.excuse(nowMs)
        connection.tend(nowMs)
      }
      this.#tendAgain()
    })
  }
}

function peerOf({ peer }: NodeConnection): TransportPeer {
  const { node, region, address } = peer as Hello
  return { node, region, address }
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}

function isAddress(wire: Wire, address: string): boolean {
  try {
    wire.check(address)
    return true
  } catch {
    // `check` throws for an invalid address.
    return false
  }
}

function checkNames({ node, region, cluster }: SecureTransportOptions): void {
  const wrong = (what: string, bytesMax: number) =>
    new TransportError('TRANSPORT_IDENTITY', `a ${what} name must be 1 to ${bytesMax} bytes long`)
  const fits = (text: string, bytesMax: number) => text !== '' && Buffer.byteLength(text) <= bytesMax
  if (!fits(node, nodeNameBytesMax)) throw wrong('node', nodeNameBytesMax)
  if (!fits(region, nodeNameBytesMax)) throw wrong('region', nodeNameBytesMax)
  if (!fits(cluster, clusterNameBytesMax)) throw wrong('cluster', clusterNameBytesMax)
}

/** Returns a random integer below `bound`. Its slight bias does not matter for jitter. */
function randomBelow(bound: number, randomBytes: (count: number) => Uint8Array): number {
  const word = Buffer.from(randomBytes(4)).readUInt32BE()
  return Math.floor((word / 2 ** 32) * bound)
}
