/** Node discovery and change notifications over libp2p. Only `startLibp2pPeer` loads the libp2p packages. */
export type { GossipBridge, GossipBridgeOptions, GossipedNode } from './gossip/port.ts'
export { type GossipsubBridgeOptions, gossipsubBridge, type Pubsub, type PubsubMessage } from './libp2p/bridge.ts'
export { type Libp2pLimits, libp2pLimits } from './libp2p/limits.ts'
export { checkMultiaddr, type Libp2pPeer, type Libp2pPeerOptions, startLibp2pPeer } from './libp2p/peer.ts'
