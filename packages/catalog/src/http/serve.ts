/** The HTTP server of a catalog node: API, metrics and the console. */
import {
  addShardingRoutes,
  type RunningHost,
  type ServeApiOptions,
  serveApi,
  shardingErrors,
  tokenHeaders,
  tokenWrapper,
} from '@joinery/http'
import { rosterOf, tokenLimits, withRemarks } from '@joinery/node'
import { nodeReceipts } from '@joinery/node/internal'
import { catalogErrors } from '../errors.ts'
import { catalogSharding } from '../gathering/gather-catalog.ts'
import { catalogHttpLimits } from '../limits.ts'
import { asCatalogRefusal } from '../map-errors.ts'
import { catalogTokens } from '../tokens.ts'
import type { Catalog } from '../types.ts'
import { addDeltaRoutes } from './delta-routes.ts'
import { addEntryRoutes, isTagged } from './entry-routes.ts'
import { addQueryRoutes } from './query-routes.ts'
import { scopeOf } from './token-scope.ts'

/** Options for serving a catalog's HTTP API. */
export interface ServeCatalogOptions extends ServeApiOptions {
  /** The open catalog to serve. */
  readonly catalog: Catalog
}

/** Serves a running catalog over HTTP. Throws `StartError`. */
export async function serveCatalog(options: ServeCatalogOptions): Promise<RunningHost> {
  const { catalog, scheduler } = options
  const { idBytesMax: bytesMax } = catalog.limits
  const about = `Entry id, percent-encoded: 1 to ${bytesMax} bytes, no control characters.`
  return await serveApi(options, {
    info: {
      title: 'Joinery catalog',
      description: 'A catalog of snapshots and images that can be written on every node.',
    },
    limits: catalogHttpLimits,
    headers: ['X-Node-ID', ...tokenHeaders.headers],
    exposed: tokenHeaders.exposed,
    gated: ['/snapshots/*', '/images/*', '/catalog/*', '/crdt/*', '/events'],
    table: { ...catalogErrors, ...shardingErrors },
    parameters: { id: { name: 'the id', bytesMax, about } },
    routeOf,
    isTagged,
    asRefusal: asCatalogRefusal,
    storeLost: () => catalog.node.storeLost ?? catalog.node.storeFull,
    receipts: () => nodeReceipts(catalog.node),
    roster: {
      path: '/catalog/roster',
      get: () => rosterOf(catalog.node),
      statusPaths: ['/catalog/status', '/catalog/placement'],
      withRemarks,
    },
    addRoutes(to) {
      const wrapper = tokenWrapper({
        tokens: () => catalogTokens(catalog),
        scopeOf,
        limits: tokenLimits,
        load: to.load,
      })
      const endpoints = { ...to, wrapper, catalog, scheduler }
      addQueryRoutes(endpoints)
      addDeltaRoutes(endpoints)
      addEntryRoutes(endpoints)
      addShardingRoutes(to, '/catalog/placement', () => catalogSharding(catalog))
    },
  })
}

/** Replaces ids in a path with placeholders, so that metrics and logs do not get one label per entry. */
function routeOf(path: string): string {
  const [, first = '', second, third] = path.split('/')
  if (first === 'snapshots' || first === 'images') return `/${first}${third === undefined ? '/{id}' : '/{does}/{id}'}`
  if (first === 'catalog' || first === 'crdt') return `/${first}/${second === 'delta' ? 'delta' : '{more}'}`
  return first === 'events' ? '/events' : 'other'
}
