/** The context shared by all catalog endpoints. */
import type { Endpoints } from '@joinery/http'
import type { Scheduler } from '@joinery/sync'
import type { Catalog } from '../catalog.ts'
import type { CatalogErrorCode } from '../errors.ts'

export interface CatalogEndpoints extends Endpoints<CatalogErrorCode> {
  readonly catalog: Catalog
  readonly scheduler: Scheduler
}
