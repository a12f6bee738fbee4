/** The HTTP application: a fetch handler over the document service, for use in `createServer` or another server. */
import {
  addHealthRoutes,
  bodyReader,
  type GuardedApp,
  type HostAppOptions,
  type Load,
  type RoutedApp,
} from '@joinery/http'
import { HttpLinks } from '@joinery/transport/http-link-server'
import { accessByKey } from '../access/by-key.ts'
import { asServerError } from '../as-server-error.ts'
import { isTagged } from '../entity-tag.ts'
import type { HttpOptions, ResolvedOptions } from './context.ts'
import { CredentialWatch } from './credential-watch.ts'
import type { AddedEndpoint, HttpHooks } from './endpoint.ts'
import { readinessFailure } from './readiness.ts'
import { addDocumentRoutes } from './routes/documents.ts'
import { addEventRoutes } from './routes/events.ts'
import { addLinkRoutes, LINK_PATH } from './routes/links.ts'
import { addMigrationRoute } from './routes/migrations.ts'
import { addOperationRoutes } from './routes/operations.ts'
import { addRestoreRoute } from './routes/restore.ts'
import { addRichTextRoute } from './routes/rich-text.ts'
import { routeNames } from './routes/route-of.ts'
import { liveSessions, type SessionEvents, type Sessions } from './sessions.ts'
import { Streams } from './streams.ts'

/** The sync server's HTTP application, and the state of its open connections. */
export interface App {
  readonly fetch: RoutedApp['fetch']
  /** The requests in progress, and whether the server is stopping. */
  readonly load: Load
  /** Notifies open streams and sessions when their credentials no longer grant access. */
  readonly grants: CredentialWatch
  /** The open event streams, tracked so that the policy can be re-evaluated for them. */
  readonly streams: Streams
  /** The open sync sessions. */
  readonly sessions: Sessions
  /** Sync sessions carried over plain HTTP requests instead of WebSockets. */
  readonly links: HttpLinks<SessionEvents>
}

/** Request headers that this API uses in addition to the common ones. */
const HEADERS = [
  'Accept',
  'Authorization',
  'X-Tenant-ID',
  'X-Node-ID',
  'Idempotency-Key',
  'Last-Event-ID',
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

export function createAppWith<Routed extends RoutedApp>(
  given: HttpOptions,
  { host, hooks }: { readonly host: AppHost<Routed>; readonly hooks: readonly HttpHooks[] },
): App {
  const { service, limits, keys, metrics, access = accessByKey(keys) } = given
  const options: ResolvedOptions = { ...given, access }
  const required = (): boolean => !access.isOpen()
  const { app, load, seal } = host.create({
    ...options,
    keys: { required },
    cookies: access.cookies,
    headers: HEADERS,
    gated: ['/v1/*', ...hooks.flatMap(({ gated = [] }) => gated)],
    isTagged,
    explainsOrigin: (path) => path === LINK_PATH,
    routeOf: (path) => ({ route: (nameOf as (path: string) => string)(path), isNoted: path.startsWith('/v1/') }),
    onAnswer({ code, ...measure }) {
      metrics?.request(measure)
      if (code !== undefined) metrics?.refused('http', code)
    },
    asRefusal: (error) => hooks.map((each) => each.asRefusal?.(error)).find(Boolean) ?? asServerError(error),
  })
  const { live, signOuts } = service
  const grants = new CredentialWatch({ access, signOuts, nowMs: () => live.scheduler.nowMs() })
  const streams = new Streams()
  const sessions = liveSessions({ ...options, load, grants, hooks })
  const links = httpLinks(options, sessions)
  const routesOfFeatures = hooks.flatMap((each) => each.start?.({ sessions, options }) ?? each.routes ?? [])
  let nameOf: ((path: string) => string) | undefined
  /** Building the routes and their schemas is costly, and sync sessions need neither. */
  const addRoutes = (): ((path: string) => string) => {
    const bodies = bodyReader(limits)
    const endpoints = { app, added: [], options, hooks, sessions, errors: {}, load, grants, streams, bodies }
    addDocumentRoutes(endpoints)
    addOperationRoutes(endpoints)
    addRichTextRoute(endpoints)
    addRestoreRoute(endpoints)
    addMigrationRoute(endpoints)
    addEventRoutes(endpoints)
    for (const add of routesOfFeatures) add(endpoints)
    addLinkRoutes(endpoints, links)
    addHealthRoutes(app, load, () => readinessFailure(options))
    host.addRoutes(app, options, endpoints.added)
    const names = routeNames(app.routes)
    seal()
    return names
  }
  const fetch: App['fetch'] = (...request) => {
    nameOf ??= addRoutes()
    return app.fetch(...request)
  }
  return { fetch, load, grants, streams, sessions, links }
}

function httpLinks(
  { random, service, limits: { linksMax } }: HttpOptions,
  sessions: Sessions,
): HttpLinks<SessionEvents> {
  const { scheduler, limits } = service.live
  return new HttpLinks({
    newName: () => Buffer.from(random(LINK_NAME_BYTES)).toString('base64url'),
    scheduler,
    frameBytesMax: limits.frameBytesMax,
    get linksMax() {
      return sessions.devices.withTabs(linksMax)
    },
    onConnection: (link) => sessions.accept(link, Buffer.from(random(12)).toString('base64url')),
  })
}

/** A connection's id authenticates its requests, so it must not be guessable. */
const LINK_NAME_BYTES = 24
