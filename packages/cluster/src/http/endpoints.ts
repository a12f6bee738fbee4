/** The context shared by all cluster endpoints. */
import type { EndpointInput, Endpoints, ShardingErrorCode } from '@joinery/http'
import type { Scheduler } from '@joinery/sync'
import type { Cluster } from '../cluster.ts'
import type { ClusterErrorCode } from '../errors.ts'
import { Gathering } from '../gathering/gather-cluster.ts'

type ApiErrorCode = ClusterErrorCode | ShardingErrorCode

export interface ClusterEndpoints extends Endpoints<ApiErrorCode> {
  readonly cluster: Cluster
  readonly scheduler: Scheduler
}

/** Errors common to all endpoints that write fields. */
export const writeErrors: readonly ApiErrorCode[] = ['CLUSTER_FIELD_INVALID', 'LIMIT_EXCEEDED', 'STORE_UNAVAILABLE']
/** Errors common to all endpoints that read or write machines. */
export const vmReadErrors: readonly ApiErrorCode[] = ['PLACEMENT_NO_OWNER', 'PLACEMENT_LOST']
export const vmWriteErrors: readonly ApiErrorCode[] = [...writeErrors, ...vmReadErrors, 'PLACEMENT_UNCONFIRMED']

export function gathered(
  { cluster }: ClusterEndpoints,
  { tokenContext }: Pick<EndpointInput<unknown, unknown>, 'tokenContext'> = {},
): Gathering {
  return new Gathering(cluster, tokenContext)
}
