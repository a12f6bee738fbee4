/** The context shared by all catalog endpoints. */
import type { EndpointInput, Endpoints, ShardingErrorCode } from '@joinery/http'
import type { Scheduler } from '@joinery/sync'
import type { CatalogErrorCode } from '../errors.ts'
import { gatherCatalog } from '../gathering/gather-catalog.ts'
import type { GatheredCatalog } from '../gathering/types.ts'
import type { Catalog } from '../types.ts'

type ApiErrorCode = CatalogErrorCode | ShardingErrorCode

export interface CatalogEndpoints extends Endpoints<ApiErrorCode> {
  readonly catalog: Catalog
  readonly scheduler: Scheduler
}

export const readErrors: readonly ApiErrorCode[] = ['PLACEMENT_NO_OWNER', 'PLACEMENT_LOST']
export const writeErrors: readonly ApiErrorCode[] = [...readErrors, 'PLACEMENT_UNCONFIRMED', 'STORE_UNAVAILABLE']

export function gathered(
  { catalog }: CatalogEndpoints,
  { tokenContext }: Pick<EndpointInput<unknown, unknown>, 'tokenContext'> = {},
): GatheredCatalog {
  return gatherCatalog(catalog, tokenContext)
}
