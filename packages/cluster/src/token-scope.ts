/** The documents that a consistency token of a cluster covers. */
import type { RunningCluster } from './running-cluster.ts'
import { COUNTERS_DOCUMENT } from './view/counters.ts'
import { CREDITS_DOCUMENT } from './view/credits.ts'

/** Narrows a token to some virtual machines. It always covers nodes, resources, counters and credits. */
export interface ClusterScope {
  /** The ids of the virtual machines. Their assignments are included. */
  readonly vms: readonly string[]
}

export function documentsIn({ allRecords }: RunningCluster, scope: ClusterScope | undefined): string[] {
  const ofRecords = allRecords.flatMap((records) => {
    const all = records.documents()
    return scope === undefined || all.length <= 1 ? all : scope.vms.map((id) => records.documentOf(id))
  })
  return [...new Set(ofRecords), COUNTERS_DOCUMENT, CREDITS_DOCUMENT]
}
