/** `joinery cluster start`: runs a cluster node and its HTTP API. */
import { statfs } from 'node:fs/promises'
import { cpus, freemem, loadavg, totalmem } from 'node:os'
import {
  clusterMetrics,
  clusterNode,
  clusterSharding,
  createCluster,
  type NodeUsage,
  serveCluster,
} from '@joinery/cluster'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { openOrRebuild } from '../../nodes/damaged.ts'
import { peeringOf } from '../../nodes/peering.ts'
import { type HostOptions, type HostParts, runHost, type StartedHost } from '../../nodes/run-host.ts'
import { defined } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { consoleSite } from '../../serving/console.ts'

export interface ClusterStartOptions extends HostOptions {
  /** How often the node reports its load, in milliseconds. */
  readonly heartbeat?: number
}

/** Runs a cluster node until it stops. Resolves to the exit status. */
export async function startClusterCommand(options: ClusterStartOptions, environment: Environment): Promise<number> {
  const url = parseStoreUrl(options.store)
  const { rebuild, join } = options
  return await runHost(options, environment, {
    title: 'cluster node',
    peering: (parts) => peeringOf(options, parts),
    open(logger) {
      const rebuilding = { rebuild, hasPeers: join.length > 0, peersOption: '--join', logger } as const
      return openOrRebuild(url, { ...rebuilding, nowMs: environment.nowMs() }, openStore)
    },
    start: (parts) => start(options, parts),
  })
}

async function start({ name, region, heartbeat }: ClusterStartOptions, parts: HostParts): Promise<StartedHost> {
  const limits = defined({ heartbeatMs: heartbeat })
  const cluster = createCluster({ ...parts, limits, nodeId: name, region, usage: usageReader() })
  await cluster.start()
  return {
    node: clusterNode(cluster),
    sharding: clusterSharding(cluster),
    metrics: clusterMetrics(() => cluster.stats()),
    serve: (api) => serveCluster({ ...api, cluster, site: consoleSite('cluster') }),
    stop: () => cluster.stop(),
  }
}

/** Returns a function that samples load per core, memory usage, and usage of the working directory's disk. */
function usageReader(): () => NodeUsage {
  let disk = 0
  const readDisk = (): void => {
    statfs('.').then(
      ({ blocks, bavail }) => {
        disk = blocks === 0 ? 0 : 1 - bavail / blocks
      },
      () => {
        // Keep the previous value; the next heartbeat retries.
      },
    )
  }
  readDisk()
  return () => {
    readDisk()
    const [load = 0] = loadavg()
    return { cpu: Math.min(1, load / cpus().length), memory: 1 - freemem() / totalmem(), disk }
  }
}
