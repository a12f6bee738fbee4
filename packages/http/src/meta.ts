/** Routes for tools and operators: the API description, metrics and health. */
import type { OpenAPIHono, RouteConfig } from '@hono/zod-openapi'
import * as z from 'zod'
import type { HttpEnv, KeyCheck, Load } from './context.ts'
import { HttpError, Refusal } from './errors.ts'
import type { RoutedApp } from './guarded-app.ts'
import { accessOf } from './key-access.ts'
import { health, nodeHealth, problem } from './schemas.ts'

export interface ApiInfo {
  readonly title: string
  readonly version: string
  readonly description: string
  /** Explains in the API description when an API key is required. */
  readonly keyDescription: string
  /** The path at which the API is mounted in another application. */
  readonly mountPath?: string | undefined
}

/**
 * Adds `/healthz` and `/readyz`. `/readyz` fails if `storeFailure` returns an error (a `Refusal` is sent as is).
 * @param gap on a node, returns its sync state unless that is `synced`, or throws a `Refusal`.
 */
export function addHealthRoutes(
  app: RoutedApp,
  load: Pick<Load, 'draining'>,
  storeFailure: () => Error | undefined | Promise<Error | undefined> = () => undefined,
  gap?: () => string | undefined,
): void {
  const plain = (path: string, summary: string): void => {
    const answer = { description: 'Yes.', content: { 'application/json': { schema: gap ? nodeHealth : health } } }
    const refusal = {
      description: `\`SHUTTING_DOWN\`, \`STORE_UNAVAILABLE\`${gap ? ', `NOT_SYNCED`' : ''}`,
      content: { 'application/problem+json': { schema: problem } },
    }
    const responses = path === '/readyz' ? { 200: answer, 503: refusal } : { 200: answer }
    app.openAPIRegistry?.registerPath({ method: 'get', path, summary, responses })
  }
  plain('/healthz', 'Check whether the process is alive')
  plain('/readyz', 'Check whether the server is ready for requests')
  app.get('/healthz', (c) => c.json({ status: 'ok' }))
  app.get('/readyz', async (c) => {
    if (load.draining) throw new HttpError('SHUTTING_DOWN', 'the server is stopping and accepts no new requests')
    const cause = await storeFailure()
    if (cause instanceof Refusal) throw cause
    if (cause !== undefined) throw new HttpError('STORE_UNAVAILABLE', explained(cause), { cause })
    return c.json({ status: 'ready', sync: gap?.() })
  })
}

function explained(cause: Error): string {
  const isFull = 'code' in cause && cause.code === 'STORE_FULL'
  return isFull ? 'the disk is full: writes will fail until space is freed' : 'the server must be restarted'
}

/** The media type of the Prometheus text format. */
const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

/** Adds `/metrics` for Prometheus. The metrics are server-wide, so any tenant's API key grants access. */
export function addMetricsRoute(app: RoutedApp, keys: KeyCheck, metrics: { text(): Promise<string> }): void {
  const answer = { description: 'Metrics.', content: { 'text/plain': { schema: z.string() } } }
  const refusal = { description: '`UNAUTHENTICATED`', content: { 'application/problem+json': { schema: problem } } }
  const summary = 'Metrics in the Prometheus text format'
  const responses = { 200: answer, 401: refusal }
  app.openAPIRegistry?.registerPath({ method: 'get', path: '/metrics', summary, responses })
  app.get('/metrics', async (c) => {
    const bearer = /^Bearer (\S+)$/.exec(c.req.header('authorization') ?? '')?.[1]
    if (accessOf(keys, bearer ?? c.req.header('x-api-key')) === undefined) {
      throw new HttpError('UNAUTHENTICATED', 'metrics require a valid API key, in X-API-Key or as a bearer token')
    }
    return c.body(await metrics.text(), 200, { 'Content-Type': METRICS_TYPE })
  })
}

/** Describes a route. Building its schemas is costly, so this runs when `/openapi.json` is first requested. */
export type DescribeRoute = () => RouteConfig

export function addDescription(app: OpenAPIHono<HttpEnv>, info: ApiInfo, routes: readonly DescribeRoute[] = []): void {
  const { title, version, description, keyDescription, mountPath } = info
  app.openAPIRegistry.registerComponent('securitySchemes', 'apiKey', {
    type: 'apiKey',
    in: 'header',
    name: 'X-API-Key',
    description: keyDescription,
  })
  let text: string | undefined
  app.get('/openapi.json', (c) => {
    if (text === undefined) for (const describe of routes) app.openAPIRegistry.registerPath(describe())
    text ??= JSON.stringify(
      app.getOpenAPI31Document({
        openapi: '3.1.0',
        info: { title, version, description, license: { name: 'MIT', url: 'https://opensource.org/license/mit' } },
        ...(mountPath && { servers: [{ url: mountPath }] }),
      }),
    )
    return c.body(text, 200, { 'Content-Type': 'application/json' })
  })
}
