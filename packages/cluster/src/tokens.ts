/** Consistency tokens for a cluster. See docs/guides/nodes/read-your-writes.md. */
import type { ViewTokens } from '@joinery/node'
import { viewTokens } from '@joinery/node/view-tokens'
import { type Cluster, runningOf } from './cluster.ts'
import { shardOf } from './model/shards.ts'
import type { RunningCluster } from './running-cluster.ts'
import { COUNTERS_DOCUMENT } from './view/counters.ts'
import { CREDITS_DOCUMENT } from './view/credits.ts'

/** Narrows a token to some virtual machines. It always covers nodes, resources, counters and credits. */
export interface ClusterScope {
  /** The ids of the virtual machines. Their assignments are included. */
  readonly vms: readonly string[]
}

/** Returns the consistency tokens of a started cluster member. Throws `CLUSTER_NOT_RUNNING`. */
export function clusterTokens(cluster: Cluster): ViewTokens<ClusterScope> {
  const running = runningOf(cluster)
  return viewTokens(running.node, {
    documentsOf: (scope) => documentsOf(running, scope),
    isStale: (document) => running.allRecords.some((records) => records.isStale(document)),
  })
}

function documentsOf({ allRecords }: RunningCluster, scope: ClusterScope | undefined): string[] {
  const shards = scope && new Set(scope.vms.map(shardOf))
  const ofRecords = allRecords.flatMap((records) => {
    const all = records.documents()
    return shards === undefined || all.length === 1 ? all : all.filter((_, shard) => shards.has(shard))
  })
  return [...ofRecords, COUNTERS_DOCUMENT, CREDITS_DOCUMENT]
}
