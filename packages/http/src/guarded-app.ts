/** The base Hono app, without routes: request ids, logging, guards, static files, load limits and error responses. */
import type { OpenAPIHono } from '@hono/zod-openapi'
import type { Context, Hono, MiddlewareHandler } from 'hono'
import { getPath } from 'hono/utils/url'
import { conditionGuard } from './conditions.ts'
import type { HttpEnv, KeyCheck, Load } from './context.ts'
import { ConditionError, HttpError, type Refusal } from './errors.ts'
import { type CrossOriginOptions, crossOrigin, headersGuard, hostGuard, securityHeaders, writeGuard } from './guard.ts'
import { type JournalOptions, journal } from './journal.ts'
import type { HttpLimits } from './limits.ts'
import { type LoadGate, loadGate } from './load.ts'
import { belowMount } from './mount.ts'
import { problemOf } from './problem.ts'
import type { Site } from './site.ts'

export interface HostAppOptions extends JournalOptions, CrossOriginOptions {
  readonly limits: HttpLimits
  readonly keys: Pick<KeyCheck, 'required'>
  /** The path at which the server is mounted inside another application, such as `/sync`. */
  readonly mountPath?: string | undefined
  /** Whether the server listens only on loopback. If so, and no keys are required, `Host` must be a loopback name. */
  readonly loopbackOnly: boolean
  readonly tls: boolean
  /** An application's static files, served alongside the API. */
  readonly site?: Site | undefined
  /** API path patterns. Matching requests count against the load limits, and shutdown waits for them. */
  readonly gated: readonly string[]
  /** @internal Counts the requests. For a server that needs its `Load` before it creates the app. */
  readonly gate?: LoadGate
  /** Whether the resource at a path has an `ETag` and so supports conditional requests. Defaults to false. */
  readonly isTagged?: (path: string) => boolean
  /** Converts any thrown value to an error response. The cause of an unexpected error is only logged. */
  readonly asRefusal: (thrown: unknown) => Refusal
}

/** A Hono app. Its routes are described only if it has a registry. */
export type RoutedApp = Hono<HttpEnv> & Partial<Pick<OpenAPIHono, 'openAPIRegistry'>>

export interface GuardedApp<App extends RoutedApp> {
  readonly app: App
  readonly load: Load
  /** Adds the 404 and 405 handlers. Call this after adding all routes. */
  seal(): void
}

/** Adds the middleware to an app that was created with `routingOptions`. `pages` serves static files. */
export function guardApp<App extends RoutedApp>(
  app: App,
  options: HostAppOptions,
  pages?: MiddlewareHandler<HttpEnv>,
): GuardedApp<App> {
  const { limits, keys, loopbackOnly, gated, cookies = false } = options
  const { load, middleware: gate } = options.gate ?? loadGate(limits)
  app.onError((error, c) => refuse(c, error, options))
  app.use(journal(options))
  app.use(letGoOfUnsent)
  app.use(securityHeaders(options))
  app.use(headersGuard(limits))
  app.use(hostGuard(() => loopbackOnly && !keys.required()))
  app.use(crossOrigin(options))
  app.use(writeGuard(() => cookies || !keys.required(), options))
  app.use(conditionGuard(options.isTagged ?? (() => false)))
  if (pages !== undefined) app.use(pages)
  for (const pattern of gated) app.use(pattern, gate)
  return {
    app,
    load,
    seal() {
      refuseOtherMethods(app)
      app.notFound((c) =>
        refuse(c, new HttpError('ROUTE_UNKNOWN', `no route matches ${c.req.path.slice(0, 200)}`), options),
      )
    },
  }
}

/** Strips the mount path from request paths, unless the outer framework has already done so. */
export function routingOptions({ mountPath }: HostAppOptions): { getPath?: (request: Request) => string } {
  if (mountPath === undefined) return {}
  return {
    getPath(request) {
      const path = getPath(request)
      return belowMount(path, mountPath) ?? path
    },
  }
}

/** Cancels the body of a HEAD response. Hono drops it without cancelling, which would leave a stream open. */
const letGoOfUnsent: MiddlewareHandler<HttpEnv> = async (c, next) => {
  await next()
  if (c.req.method === 'HEAD') await c.res.body?.cancel()
}

const failures: ReadonlySet<string> = new Set(['INTERNAL', 'STORE_UNAVAILABLE'])

function refuse(c: Context<HttpEnv>, thrown: unknown, { limits, log, asRefusal }: HostAppOptions): Response {
  // `conditionGuard` throws `ConditionError`, so it is handled here instead of in each server's `asRefusal`.
  const error = thrown instanceof ConditionError ? thrown : asRefusal(thrown)
  const state = c.get('state')
  state.code = error.code
  // A write that is stored, but not yet on a second node, is no failure of the store.
  if (failures.has(error.code) && error.extra.stored !== true) {
    const message = error.code === 'INTERNAL' ? 'unexpected failure' : 'the store failed'
    log.failed(error.cause ?? error, { requestId: state.requestId, ...state.about }, message)
  }
  if (error.status === 503 || error.status === 429) {
    const { retryAfterSeconds = limits.retryAfterSeconds } = error.extra
    c.header('Retry-After', String(retryAfterSeconds))
  }
  if (error.status === 416 && 'size' in error.extra) c.header('Content-Range', `bytes */${error.extra.size}`)
  if (error.code === 'UNAUTHENTICATED') c.header('WWW-Authenticate', 'ApiKey header="X-API-Key"')
  // Close the connection to avoid receiving the rest of an oversized body, or because the server is stopping.
  if (error.code === 'BODY_TOO_LARGE' || error.code === 'SHUTTING_DOWN') c.header('Connection', 'close')
  const problem = problemOf(error, state.requestId)
  return c.body(JSON.stringify(problem), problem.status as 400, { 'Content-Type': 'application/problem+json' })
}

/** Responds with 405 to unsupported methods on known paths. */
function refuseOtherMethods(app: RoutedApp): void {
  const methods = new Map<string, Set<string>>()
  for (const { path, method } of app.routes) {
    if (method === 'ALL') continue
    methods.set(path, (methods.get(path) ?? new Set()).add(method))
  }
  for (const [path, known] of methods) {
    if (known.has('GET')) known.add('HEAD')
    const allow = [...known].sort().join(', ')
    app.all(path, (c) => {
      c.header('Allow', allow)
      if (c.req.method === 'OPTIONS') return c.body(null, 204)
      throw new HttpError('METHOD_NOT_ALLOWED', `${c.req.method} is not allowed; use one of ${allow}`)
    })
  }
}
