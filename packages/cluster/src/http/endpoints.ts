/** The context shared by all cluster endpoints. */
import type { Endpoints } from '@joinery/http'
import type { EditOptions } from '@joinery/node'
import type { Scheduler } from '@joinery/sync'
import type { Cluster } from '../cluster.ts'
import type { ClusterErrorCode } from '../errors.ts'

export interface ClusterEndpoints extends Endpoints<ClusterErrorCode> {
  readonly cluster: Cluster
  readonly scheduler: Scheduler
}

/** Errors common to all endpoints that write fields. */
export const writeErrors: readonly ClusterErrorCode[] = ['CLUSTER_FIELD_INVALID', 'LIMIT_EXCEEDED', 'STORE_UNAVAILABLE']

export function editOptions({ ack }: { readonly ack: 'stored' | 'replicated' }): EditOptions {
  return { acknowledge: ack }
}
