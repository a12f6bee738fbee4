/** Runs a single-tenant HTTP API with its routes, guards, health checks, metrics and OpenAPI description. */
import type { Scheduler } from '@joinery/sync'
import { isUnfit } from '@joinery/sync/replication'
import type { Logger } from 'pino'
import { bodyReader } from './body.ts'
import type { KeyCheck } from './context.ts'
import type { Endpoints } from './endpoint.ts'
import { addFrontPage } from './front-page.ts'
import type { HostAppOptions } from './guarded-app.ts'
import { type RunningHost, startHost } from './host.ts'
import { hostApp } from './host-app.ts'
import { type NodeReceipts, nodeWrites } from './idempotency/node-writes.ts'
import { alwaysRequired } from './key-access.ts'
import { defaultHttpLimits, type HttpLimits } from './limits.ts'
import type { TlsIdentity } from './listener.ts'
import { boundedLog } from './log/bounded-log.ts'
import { type ApiInfo, addDescription, addHealthRoutes, addMetricsRoute } from './meta.ts'
import { addRoster, COPIES_HEADER, fitStateOf, type ServedRoster, SYNC_HEADER, syncGuard } from './roster/routes.ts'
import { readSite, type SiteOptions } from './site.ts'
import { checkOrigin, chooseAddress } from './start.ts'

/** Options set by the operator. */
export interface ServeApiOptions {
  /** `HOST:PORT`, or `:PORT` for all interfaces. Port 0 selects a free port. */
  readonly address: string
  /** Validates the API keys of requests. */
  readonly keys: KeyCheck
  /** Receives the log entries. */
  readonly logger: Logger
  /** Supplies the metrics, in the Prometheus text format. */
  readonly metrics: { text(): Promise<string> }
  /** Returns cryptographically secure random bytes, used for request ids. */
  readonly random: (bytes: number) => Uint8Array
  /** Returns the current time in milliseconds, for measuring durations. */
  readonly now: () => number
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Shown in `/openapi.json`. */
  readonly version: string
  /** The certificate and private key for HTTPS. Without them, plain HTTP is served. */
  readonly tls?: TlsIdentity | undefined
  /** The origins of other sites whose pages may call the API (CORS). */
  readonly allowOrigins?: readonly string[]
  /** Allows listening on a non-loopback address without API keys. */
  readonly insecure?: boolean
  /** An application's static files, served at `/`. */
  readonly site?: SiteOptions | undefined
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<HttpLimits>
}

/** The definition of the API to serve. */
export interface Api<Code extends string>
  extends Pick<HostAppOptions, 'headers' | 'exposed' | 'gated' | 'isTagged' | 'asRefusal'> {
  readonly info: Pick<ApiInfo, 'title' | 'description'>
  /** Limits that differ from the default. */
  readonly limits?: Partial<HttpLimits>
  readonly table: Endpoints<Code>['table']
  readonly parameters: Endpoints<Code>['parameters']
  /** Maps a request path to a route name without ids, for metrics and logs. */
  readonly routeOf: (path: string) => string
  readonly addRoutes: (to: Endpoints<Code>) => void
  /** Returns the error that prevents writes to the store, or undefined if it is writable. */
  readonly storeLost?: () => Error | undefined
  readonly roster?: ServedRoster
  /** Returns where idempotency keys are kept. Required for an API with writes. */
  readonly receipts?: () => NodeReceipts
}

/** Starts an HTTP server for an API. Throws `StartError`. */
export async function serveApi<Code extends string>(options: ServeApiOptions, api: Api<Code>): Promise<RunningHost> {
  const { logger, now, tls, site, metrics, version, insecure = false } = options
  const { roster } = api
  const limits = { ...defaultHttpLimits, ...api.limits, ...options.limits }
  // A node that has yet to sync may be about to receive its cluster's keys. Until it has one, it admits nobody.
  const awaitsKeys = isUnfit(roster?.get()?.state ?? 'synced')
  const address = chooseAddress({
    address: options.address,
    keysRequired: awaitsKeys || options.keys.required(),
    insecure,
  })
  const keys = address.loopbackOnly || insecure ? options.keys : alwaysRequired(options.keys)
  const allowOrigins = (options.allowOrigins ?? []).map(checkOrigin)
  const log = boundedLog({ logger, now, limits })
  const { app, load, seal } = hostApp({
    ...options,
    ...api,
    keys,
    headers: [...api.headers, 'Idempotency-Key'],
    ...(roster && { exposed: [...(api.exposed ?? []), SYNC_HEADER, COPIES_HEADER] }),
    limits,
    log,
    allowOrigins,
    loopbackOnly: address.loopbackOnly,
    tls: tls !== undefined,
    site: site && readSite(site, limits.siteBytesMax),
    routeOf: (path) => ({ route: api.routeOf(path), isNoted: false }),
  })
  const runOnce = api.receipts && nodeWrites(api.receipts, { limits, log, asRefusal: api.asRefusal })
  const endpoints = { ...api, app, load, limits, keys, runOnce, bodies: bodyReader(limits) }
  if (roster !== undefined) {
    for (const pattern of api.gated) app.use(pattern, syncGuard(roster))
    addRoster(endpoints, roster)
  }
  api.addRoutes(endpoints)
  addHealthRoutes(app, load, api.storeLost, roster && (() => fitStateOf(roster)))
  addDescription(app, { ...api.info, version, keyDescription: 'Required once any API key exists.' })
  addMetricsRoute(app, keys, metrics)
  if (site === undefined) addFrontPage(app, { ...api.info, version })
  seal()
  const keysRequired = (): boolean => keys.required()
  return await startHost({ ...options, fetch: app.fetch, load, address, tls, keysRequired, limits, log })
}
