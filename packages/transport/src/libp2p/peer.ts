/** A libp2p peer over TCP, for hosts without their own. Only this file loads the optional libp2p packages. */
import type { Scheduler } from '@joinery/sync'
import { TransportError } from '../nodes/errors.ts'
import type { Pubsub } from './bridge.ts'
import { type Libp2pLimits, libp2pLimits } from './limits.ts'

/** The addresses and topic of a libp2p peer. */
export interface Libp2pPeerOptions {
  /** The listen address, such as `/ip4/0.0.0.0/tcp/4001`. Without it the peer only dials. */
  readonly listen?: string
  /** Addresses of peers to stay connected to, such as `/ip4/10.0.0.1/tcp/4001`. */
  readonly peers: readonly string[]
  /** The only gossipsub topic that the peer accepts. */
  readonly topic: string
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Called once per outage when one of `peers` cannot be reached. */
  readonly failed: (address: string, error: Error) => void
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<Libp2pLimits>
}

/** A running libp2p peer with gossipsub. */
export interface Libp2pPeer {
  /** The service to pass to `gossipsubBridge`. */
  readonly pubsub: Pubsub
  /** The multiaddrs on which this peer can be reached. */
  readonly addresses: readonly string[]
  /** Stops dialing, and closes the peer's connections. */
  stop(): Promise<void>
}

const ADDRESS = /^\/(ip4|ip6|dns|dns4|dns6)\/[^/\s]+\/tcp\/\d{1,5}(\/p2p\/\w+)?$/

/** The optional peer dependencies of this package. */
const packages =
  'libp2p@3 @libp2p/gossipsub@17 @libp2p/identify@4 @libp2p/noise@17 @libp2p/tcp@11 @libp2p/yamux@8 @multiformats/multiaddr@13'

/** Throws `TRANSPORT_ADDRESS` unless the address is a TCP multiaddr. */
export function checkMultiaddr(address: string): void {
  if (ADDRESS.test(address)) return
  throw new TransportError('TRANSPORT_ADDRESS', `libp2p address ${JSON.stringify(address)} is not /ip4/HOST/tcp/PORT`)
}

/** Resolves once listening. Throws `TRANSPORT_ADDRESS`, `TRANSPORT_LIBP2P_MISSING` or `TRANSPORT_UNAVAILABLE`. */
export async function startLibp2pPeer(options: Libp2pPeerOptions): Promise<Libp2pPeer> {
  const { listen, peers, topic, scheduler, failed } = options
  const { redialMs, frameBytesMax } = { ...libp2pLimits, ...options.limits }
  for (const address of [...peers, ...(listen === undefined ? [] : [listen])]) checkMultiaddr(address)
  const { createLibp2p, gossipsub, identify, multiaddr, noise, tcp, yamux } = await load()
  const peer = await createLibp2p({
    addresses: { listen: listen === undefined ? [] : [listen] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: {
      identify: identify(),
      pubsub: gossipsub({ allowedTopics: [topic], maxInboundDataLength: frameBytesMax }),
    },
  }).catch((cause: Error) => {
    throw new TransportError('TRANSPORT_UNAVAILABLE', `libp2p cannot listen on ${listen}: ${cause.message}`, { cause })
  })

  const missed = new Set<string>()
  /** The last peer id seen at each address. Libp2p lists connections by peer id, which an address may omit. */
  const answered = new Map<string, Awaited<ReturnType<typeof peer.dial>>['remotePeer']>()
  const isConnected = (address: string): boolean => {
    const other = answered.get(address)
    return other !== undefined && peer.getConnections(other).length > 0
  }
  /** Whether an address belongs to this peer. A peer list that all nodes share includes their own addresses. */
  const isOwn = (address: string): boolean => peer.getMultiaddrs().some((own) => isAt(String(own), address))
  let cancel: () => void = () => {}
  let isStopped = false
  const dial = async (address: string): Promise<void> => {
    if (isConnected(address) || isOwn(address)) return
    try {
      answered.set(address, (await peer.dial(multiaddr(address))).remotePeer)
      missed.delete(address)
    } catch (error) {
      if (!isStopped && !missed.has(address)) failed(address, error as Error)
      missed.add(address)
    }
  }
  const keep = async (): Promise<void> => {
    await Promise.all(peers.map(dial))
    if (!isStopped) cancel = scheduler.after(redialMs, () => void keep())
  }
  void keep()
  return {
    pubsub: peer.services.pubsub,
    addresses: peer.getMultiaddrs().map(String),
    async stop() {
      isStopped = true
      cancel()
      await peer.stop()
    },
  }
}

/** Compares a local multiaddr, which ends with the peer id, to a configured one, which may omit it. */
function isAt(own: string, address: string): boolean {
  return own === address || own.startsWith(`${address}/p2p/`)
}

async function load() {
  try {
    const [libp2p, gossipsub, identify, multiaddr, noise, tcp, yamux] = await Promise.all([
      import('libp2p'),
      import('@libp2p/gossipsub'),
      import('@libp2p/identify'),
      import('@multiformats/multiaddr'),
      import('@libp2p/noise'),
      import('@libp2p/tcp'),
      import('@libp2p/yamux'),
    ])
    return { ...libp2p, ...gossipsub, ...identify, ...multiaddr, ...noise, ...tcp, ...yamux }
  } catch (cause) {
    const message = `libp2p packages are missing: npm install ${packages}`
    throw new TransportError('TRANSPORT_LIBP2P_MISSING', message, { cause })
  }
}
