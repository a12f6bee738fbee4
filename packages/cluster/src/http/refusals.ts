/** Maps errors from lower layers to HTTP API errors. */
import { asRefusal, Refusal, shardRefusal, unreplicated } from '@joinery/http'
import { ClusterError, type ClusterErrorCode } from '../errors.ts'

const codes: ReadonlyMap<unknown, ClusterErrorCode> = new Map<unknown, ClusterErrorCode>([
  ['NODE_NOT_REPLICATED', 'STORE_UNAVAILABLE'],
  ['NODE_STOPPED', 'CLUSTER_NOT_RUNNING'],
  ['REPLICATION_BUSY', 'OVERLOADED'],
  ['REPLICATION_FULL', 'OVERLOADED'],
  ['REPLICATION_STORE', 'STORE_UNAVAILABLE'],
  ['REPLICATION_DAMAGED', 'STORE_UNAVAILABLE'],
  ['CORE_LIMIT_EXCEEDED', 'LIMIT_EXCEEDED'],
  ['CORE_VALUE_INVALID', 'CLUSTER_FIELD_INVALID'],
  ['TRANSPORT_ADDRESS', 'BODY_INVALID'],
])

export function asClusterRefusal(error: unknown): Refusal {
  const { code, message } = (error ?? {}) as { readonly code?: unknown; readonly message: string }
  const known = codes.get(code)
  if (error instanceof Refusal) return error
  if (known === undefined) return shardRefusal(code, message, { cause: error }) ?? asRefusal(error)
  return code === 'NODE_NOT_REPLICATED'
    ? new ClusterError(known, ...unreplicated(error as Error))
    : new ClusterError(known, message, { cause: error })
}
