/** Node discovery and change notifications through Serf. */
export type { GossipBridge, GossipBridgeOptions, GossipedNode } from './gossip/port.ts'
export { type SerfBridgeOptions, serfBridge } from './serf/bridge.ts'
export {
  parseAgentAddress,
  SerfConnection,
  type SerfConnectionOptions,
  type SerfEvent,
  type SerfMember,
  type SerfMemberFilter,
} from './serf/connection.ts'
export { type SerfLimits, serfLimits } from './serf/limits.ts'
