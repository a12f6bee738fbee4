/** The HTTP application: a fetch handler over the document service, for `createServer` or to be embedded elsewhere. */
import type { OpenAPIHono } from '@hono/zod-openapi'
import {
  addDescription,
  addFrontPage,
  addHealthRoutes,
  addMetricsRoute,
  bodyReader,
  type HttpEnv,
  hostApp,
  type Load,
} from '@joinery/http'
import { HttpLinks } from '@joinery/transport/http-link-server'
import { accessByKey } from '../access/by-key.ts'
import { asServerError } from '../as-server-error.ts'
import { addConsole } from '../console/console.ts'
import { CONSOLE_PATH } from '../console/endpoint.ts'
import { isTagged } from '../entity-tag.ts'
import type { AppOptions, ResolvedOptions } from './context.ts'
import type { Endpoints } from './endpoint.ts'
import { Grants } from './grants.ts'
import { addAccessRoutes } from './routes/access.ts'
import { addDocumentRoutes } from './routes/documents.ts'
import { addEventRoutes } from './routes/events.ts'
import { addFileRoutes } from './routes/files.ts'
import { addHistoryRoute } from './routes/history.ts'
import { addInvitationRoutes } from './routes/invitations.ts'
import { addLinkRoutes, LINK_PATH } from './routes/links.ts'
import { addListRoute } from './routes/lists.ts'
import { addMigrationRoute } from './routes/migrations.ts'
import { addOperationRoutes } from './routes/operations.ts'
import { addPeopleRoutes } from './routes/people.ts'
import { addLimitsRoutes } from './routes/quotas.ts'
import { addRestoreRoute } from './routes/restore.ts'
import { addRichTextRoute } from './routes/rich-text.ts'
import { routeOf } from './routes/route-of.ts'
import { addRuleRoutes } from './routes/rules.ts'
import { addWebhookRoutes } from './routes/webhooks.ts'
import { liveSessions, type SessionEvents, type Sessions } from './sessions.ts'
import { Streams } from './streams.ts'

export interface App {
  readonly fetch: OpenAPIHono<HttpEnv>['fetch']
  readonly load: Load
  readonly grants: Grants
  readonly streams: Streams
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

export function createApp(given: AppOptions, { version }: { readonly version: string }): App {
  return createAppWith(given, { version, features: [] })
}

/** @param features functions that register routes defined outside `http/`. */
export function createAppWith(
  given: AppOptions,
  { version, features }: { readonly version: string; readonly features: readonly ((to: Endpoints) => void)[] },
): App {
  const { limits, keys, metrics, access = accessByKey(keys), mountPath } = given
  const options: ResolvedOptions = { ...given, access }
  const required = (): boolean => !access.isOpen()
  const { app, load, seal } = hostApp({
    ...options,
    keys: { required },
    cookies: access.cookies,
    headers: HEADERS,
    gated: ['/v1/*', `${CONSOLE_PATH}/api/*`],
    isTagged,
    explainsOrigin: (path) => path === LINK_PATH,
    routeOf,
    onAnswer({ code, ...measure }) {
      metrics?.request(measure)
      if (code !== undefined) metrics?.refused('http', code)
    },
    asRefusal: asServerError,
  })
  const { live, signOuts } = options.service
  const grants = new Grants({ access, signOuts, nowMs: () => live.scheduler.nowMs() })
  const streams = new Streams()
  const endpoints = { app, options, load, grants, streams, bodies: bodyReader(limits) }
  addDocumentRoutes(endpoints)
  addOperationRoutes(endpoints)
  addRichTextRoute(endpoints)
  addRestoreRoute(endpoints)
  addMigrationRoute(endpoints)
  addEventRoutes(endpoints)
  if (options.service.collections !== undefined) addListRoute(endpoints, options.service.collections)
  if (options.service.access !== undefined) addAccessRoutes(endpoints, options.service.access)
  if (options.service.invitations !== undefined) addInvitationRoutes(endpoints, options.service.invitations)
  if (options.service.rules !== undefined) addRuleRoutes(endpoints, options.service.rules)
  if (options.service.history !== undefined) addHistoryRoute(endpoints, options.service.history)
  if (options.service.files !== undefined) addFileRoutes(endpoints, options.service.files)
  if (options.service.webhooks !== undefined) addWebhookRoutes(endpoints, options.service.webhooks)
  if (options.service.quotas !== undefined) addLimitsRoutes(endpoints, options.service.quotas)
  if (options.service.people !== undefined) addPeopleRoutes(endpoints, options.service.people)
  for (const addRoutes of features) addRoutes(endpoints)
  const sessions = liveSessions({ ...options, load, grants })
  const links = httpLinks(options, sessions)
  addLinkRoutes(endpoints, links)
  if (options.console !== undefined) {
    addConsole({ ...endpoints, options, console: options.console, sessions, version })
  }
  addHealthRoutes(
    app,
    load,
    () => options.service.storeLost ?? options.service.storeFull ?? options.service.auditFailure,
  )
  const info = {
    title: 'Joinery',
    version,
    description:
      'Conflict-free replicated documents over HTTP. docs/guides/http-api.md explains every type and operation.',
    keyDescription: 'A key of the tenant; required once the server has keys.',
    mountPath,
  }
  addDescription(app, info)
  if (mountPath === undefined) {
    if (metrics !== undefined) addMetricsRoute(app, { required, isValid: (key) => keys.isValid(key) }, metrics)
    if (!options.site?.files.has('/')) addFrontPage(app, info)
  }
  seal()
  return { fetch: app.fetch, load, grants, streams, sessions, links }
}

function httpLinks(
  { random, service, limits: { linksMax } }: AppOptions,
  sessions: Sessions,
): HttpLinks<SessionEvents> {
  const { scheduler, limits } = service.live
  return new HttpLinks({
    newName: () => Buffer.from(random(LINK_NAME_BYTES)).toString('base64url'),
    scheduler,
    frameBytesMax: limits.frameBytesMax,
    linksMax,
    onConnection: (link) => sessions.accept(link, Buffer.from(random(12)).toString('base64url')),
  })
}

/** The name of a connection authenticates its requests, so it must not be guessable. */
const LINK_NAME_BYTES = 24
