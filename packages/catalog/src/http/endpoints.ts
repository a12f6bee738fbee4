/** The context shared by all catalog endpoints. */
import type { EndpointInput, Endpoints } from '@joinery/http'
import type { Scheduler } from '@joinery/sync'
import type { CatalogErrorCode } from '../errors.ts'
import { gatherCatalog } from '../gathering/gather-catalog.ts'
import type { GatheredCatalog } from '../gathering/types.ts'
import type { Catalog } from '../types.ts'

export interface CatalogEndpoints extends Endpoints<CatalogErrorCode> {
  readonly catalog: Catalog
  readonly scheduler: Scheduler
}

export const readErrors: readonly CatalogErrorCode[] = ['PLACEMENT_NO_OWNER']
export const writeErrors: readonly CatalogErrorCode[] = [...readErrors, 'PLACEMENT_UNCONFIRMED', 'STORE_UNAVAILABLE']

export function gathered(
  { catalog }: CatalogEndpoints,
  { tokenContext }: Pick<EndpointInput<unknown, unknown>, 'tokenContext'> = {},
): GatheredCatalog {
  return gatherCatalog(catalog, tokenContext)
}
