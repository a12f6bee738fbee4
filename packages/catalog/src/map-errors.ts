import { CoreError } from '@joinery/core'
import { asRefusal, type Refusal, shardRefusal, unreplicated } from '@joinery/http'
import { NodeError } from '@joinery/node'
import type { Failure } from '@joinery/node/internal'
import { StoreError } from '@joinery/sync'
import { PlacementError } from '@joinery/sync/placement'
import { ReplicationError } from '@joinery/sync/replication'
import { CatalogError, type CatalogErrorCode, catalogErrors } from './errors.ts'

/** Awaits `work` and rethrows known node, replication and store errors as a `CatalogError`. */
export async function mapErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (cause) {
    throw mapped(cause)
  }
}

export function asCatalogRefusal(error: unknown): Refusal {
  return asRefusal(mapped(error))
}

function mapped(cause: unknown): unknown {
  if (cause instanceof NodeError && cause.code === 'NODE_NOT_REPLICATED')
    return new CatalogError('STORE_UNAVAILABLE', ...unreplicated(cause))
  if (cause instanceof PlacementError) return shardRefusal(cause.code, cause.message, { cause }) ?? cause
  const code = codeFor(cause)
  return code === undefined ? cause : new CatalogError(code, (cause as Error).message, { cause })
}

/** Returns the error that another node has reported, if it has a code of the catalog. */
export function catalogErrorOf({ code = '', message, extra = {} }: Failure): Error | undefined {
  if (!Object.hasOwn(catalogErrors, code)) return shardRefusal(code, message, { extra })
  return new CatalogError(code as CatalogErrorCode, message, { extra })
}

function codeFor(cause: unknown): CatalogErrorCode | undefined {
  if (cause instanceof NodeError) return cause.code === 'NODE_STOPPED' ? 'SHUTTING_DOWN' : undefined
  if (cause instanceof ReplicationError) return cause.code === 'REPLICATION_STORE' ? 'STORE_UNAVAILABLE' : 'OVERLOADED'
  if (cause instanceof StoreError) return 'STORE_UNAVAILABLE'
  return cause instanceof CoreError && cause.code === 'CORE_LIMIT_EXCEEDED' ? 'CATALOG_METADATA_INVALID' : undefined
}
