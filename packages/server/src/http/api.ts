/** The HTTP API: its middleware and routes. Sync sessions over WebSocket need nothing of it. */
import {
  addHealthRoutes,
  bodyReader,
  type GuardedApp,
  type HostAppOptions,
  IdempotentWrites,
  type RoutedApp,
} from '@joinery/http'
import { asServerError } from '../as-server-error.ts'
import { isTagged } from '../entity-tag.ts'
import type { App, AppParts } from './app.ts'
import type { ResolvedOptions } from './context.ts'
import type { AddedEndpoint, Endpoints } from './endpoint.ts'
import { readinessFailure } from './readiness.ts'
import type { DocumentRoutes } from './routes/document-routes.ts'
import { addDocumentRoutes } from './routes/documents.ts'
import { addEventRoutes } from './routes/events.ts'
import { addLinkRoutes, LINK_PATH } from './routes/links.ts'
import { addLogRoutes } from './routes/logs.ts'
import { addMigrationRoute } from './routes/migrations.ts'
import { addOperationRoute, describeOperations } from './routes/operations.ts'
import { addRestoreRoute } from './routes/restore.ts'
import { addRichTextRoute } from './routes/rich-text.ts'
import { routeNames } from './routes/route-of.ts'
import { documentRoutes } from './served-documents.ts'

/** Request headers that this API uses in addition to the common ones. */
const HEADERS = [
  'Accept',
  'Authorization',
  'X-Tenant-ID',
  'X-Node-ID',
  'Idempotency-Key',
  'X-Sync-Link',
  'X-Sync-Turn',
  'Content-Range',
  'Range',
]

/** The parts of the application that depend on the runtime. */
export interface AppHost<Routed extends RoutedApp> {
  create(options: HostAppOptions): GuardedApp<Routed>
  /** Adds the routes outside the API. */
  addRoutes(app: Routed, options: ResolvedOptions, endpoints: readonly AddedEndpoint[]): void
}

interface ApiOptions<Routed extends RoutedApp> {
  readonly host: AppHost<Routed>
  /** Adds the routes of the features. */
  readonly routes: (to: Endpoints) => void
  /** Lets a feature extend the routes of documents. */
  readonly extend?: (to: DocumentRoutes) => DocumentRoutes
  /** Paths outside `/v1` that, like the API, reject requests while the server is overloaded or stopping. */
  readonly gated?: readonly string[]
}

export function createApi<Routed extends RoutedApp>(
  { options, hooks, gate, sessions, grants, streams, links }: AppParts,
  { host, routes, extend, gated = [] }: ApiOptions<Routed>,
): App['fetch'] {
  const { limits, metrics, access } = options
  const required = (): boolean => !access.isOpen()
  const asRefusal = (error: unknown) =>
    hooks.map((each) => each.asRefusal?.(error)).find(Boolean) ?? asServerError(error)
  const { app, load, seal } = host.create({
    ...options,
    keys: { required },
    cookies: access.cookies,
    headers: HEADERS,
    gated: ['/v1/*', ...gated],
    gate,
    isTagged,
    explainsOrigin: (path) => path === LINK_PATH,
    routeOf: (path) => ({ route: nameOf(path), isNoted: path.startsWith('/v1/') }),
    onAnswer({ code, ...measure }) {
      metrics?.request(measure)
      if (code !== undefined) metrics?.refused('http', code)
    },
    asRefusal,
  })
  const bodies = bodyReader(limits)
  const writes = new IdempotentWrites({ ...options.service.receipts, limits, log: options.log, asRefusal })
  const endpoints = { app, added: [], options, hooks, sessions, errors: {}, load, grants, streams, bodies, writes }
  const documents = documentRoutes(endpoints)
  describeOperations(app)
  addDocumentRoutes(extend?.(documents) ?? documents)
  addOperationRoute(documents)
  addLogRoutes(endpoints)
  addRichTextRoute(documents)
  addRestoreRoute(endpoints)
  addMigrationRoute(endpoints)
  addEventRoutes(documents)
  routes(endpoints)
  addLinkRoutes(endpoints, links)
  addHealthRoutes(app, load, () => readinessFailure(options))
  host.addRoutes(app, options, endpoints.added)
  const nameOf: (path: string) => string = routeNames(app.routes)
  seal()
  return app.fetch
}
