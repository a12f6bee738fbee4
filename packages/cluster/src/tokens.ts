/** Consistency tokens for a cluster. See docs/guides/nodes/read-your-writes.md. */
import type { ViewTokens } from '@joinery/node'
import { type Cluster, runningOf } from './cluster.ts'
import type { ClusterScope } from './token-scope.ts'

/** Returns the consistency tokens of a started cluster member. Throws `CLUSTER_NOT_RUNNING`. */
export function clusterTokens(cluster: Cluster): ViewTokens<ClusterScope> {
  return runningOf(cluster).operations.tokens
}
