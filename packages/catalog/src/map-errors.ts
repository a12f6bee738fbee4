import { CoreError } from '@joinery/core'
import { NodeError } from '@joinery/node'
import { StoreError } from '@joinery/sync'
import { ReplicationError } from '@joinery/sync/replication'
import { CatalogError, type CatalogErrorCode } from './errors.ts'

/** Awaits `work` and rethrows known node, replication and store errors as a `CatalogError`. */
export async function mapErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (cause) {
    const code = codeFor(cause)
    throw code === undefined ? cause : new CatalogError(code, (cause as Error).message, { cause })
  }
}

function codeFor(cause: unknown): CatalogErrorCode | undefined {
  if (cause instanceof NodeError) return cause.code === 'NODE_STOPPED' ? 'SHUTTING_DOWN' : undefined
  if (cause instanceof ReplicationError) return cause.code === 'REPLICATION_STORE' ? 'STORE_UNAVAILABLE' : 'OVERLOADED'
  if (cause instanceof StoreError) return 'STORE_UNAVAILABLE'
  return cause instanceof CoreError && cause.code === 'CORE_LIMIT_EXCEEDED' ? 'CATALOG_METADATA_INVALID' : undefined
}
