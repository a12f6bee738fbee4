/** The documents that a consistency token of a cluster covers. */
import { shardOf } from './model/shards.ts'
import type { RunningCluster } from './running-cluster.ts'
import { COUNTERS_DOCUMENT } from './view/counters.ts'
import { CREDITS_DOCUMENT } from './view/credits.ts'

/** Narrows a token to some virtual machines. It always covers nodes, resources, counters and credits. */
export interface ClusterScope {
  /** The ids of the virtual machines. Their assignments are included. */
  readonly vms: readonly string[]
}

export function documentsIn({ allRecords }: RunningCluster, scope: ClusterScope | undefined): string[] {
  const shards = scope && new Set(scope.vms.map(shardOf))
  const ofRecords = allRecords.flatMap((records) => {
    const all = records.documents()
    return shards === undefined || all.length === 1 ? all : all.filter((_, shard) => shards.has(shard))
  })
  return [...ofRecords, COUNTERS_DOCUMENT, CREDITS_DOCUMENT]
}
