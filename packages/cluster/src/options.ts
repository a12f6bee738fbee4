import type { NodeOptions } from '@joinery/node'
import type { ReplicationLimits } from '@joinery/sync/replication'
import type { ClusterLimits } from './limits.ts'
import type { NodeUsage } from './model/types.ts'

/** Options of `createCluster`. */
export interface ClusterOptions extends Omit<NodeOptions, 'node' | 'limits'> {
  /** Name of this node, unique in its cluster. */
  readonly nodeId: string
  /** Maximum time between anti-entropy rounds, in milliseconds. While data is changing, they run every second. */
  readonly antiEntropyInterval?: number
  /** How many nodes each change is sent to directly. */
  readonly gossipFanout?: number
  /** How often nodes that are considered dead are contacted again, in milliseconds. */
  readonly gossipInterval?: number
  /** Bounds how often a change is forwarded: this number plus 2 × log2(members). Default: 10. */
  readonly maxGossipHops?: number
  /** The load of this node, read for each heartbeat. */
  readonly usage?: () => NodeUsage | undefined
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<ClusterLimits>
}

/** Returns the replication limits, overridden by the dedicated gossip and anti-entropy options. */
export function replicationOf(options: ClusterOptions): Partial<ReplicationLimits> {
  const { antiEntropyInterval, gossipFanout, gossipInterval, maxGossipHops, replication } = options
  return {
    ...replication,
    ...(antiEntropyInterval !== undefined && { antiEntropyMaxMs: antiEntropyInterval }),
    ...(gossipFanout !== undefined && { fanout: gossipFanout }),
    ...(gossipInterval !== undefined && { gossipIntervalMs: gossipInterval }),
    ...(maxGossipHops !== undefined && { hopsMax: maxGossipHops }),
  }
}
