/**
 * The sync server as a part of an existing application, on its port:
 *
 *     const sync = await createSyncServer({ store: 'sqlite:app.sqlite', authenticate: async (request) => … })
 *     createServer(sync.handler).on('upgrade', sync.upgrade).listen(3000)
 */

import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import {
  type BoundedLog,
  boundedLog,
  checkMountPath,
  checkOrigin,
  Pending,
  shownFailure,
  shutDown,
  watchConnections,
} from '@joinery/http'
import type { Store, StoreError } from '@joinery/sync'
import { destination, type Logger, pino } from 'pino'
import type { Access } from '../access/access.ts'
import { accessByCallback } from '../access/authenticate.ts'
import { accessByKey } from '../access/by-key.ts'
import { accessByToken } from '../access/by-token.ts'
import { loadTokens } from '../access/load-tokens.ts'
import type { Tokens } from '../access/tokens.ts'
import type { ServerConsole } from '../console/endpoint.ts'
import { LoadRecorder } from '../console/load-recorder.ts'
import { readPages } from '../console/site.ts'
import { serviceLimits } from '../documents/limits.ts'
import { defaultServerLimits, type ServerLimits } from '../limits.ts'
import { type ServerMetrics, serverMetrics } from '../metrics/metrics.ts'
import { type OpenServer, openServer } from '../open-server.ts'
import { Resources } from '../resources.ts'
import { createSyncApp } from '../sync-app.ts'
import { fastifyPlugin } from './fastify.ts'
import { fetchHandler, type HandlerOptions, nodeHandler, upgradeHandler } from './handlers.ts'
import { localSockets, withHost } from './host-client.ts'
import type { SyncServer, SyncServerOptions } from './options.ts'
import { checkOptions, serverOptionsOf } from './server-options.ts'

/** Shown in `/openapi.json`. */
const API_VERSION = '1'

/**
 * Creates an embedded sync server. Throws `TypeError` for unknown, invalid or conflicting options, `StartError` for an
 * invalid origin, `ServerStartError` for invalid `tokens`, and `StoreUrlError` or `StoreError` for the store.
 */
export async function createSyncServer(options: SyncServerOptions = {}): Promise<SyncServer> {
  checkOptions(options)
  const mountPath = checkMountPath(options.path ?? '')
  const allowOrigins = (options.allowOrigins ?? []).map(checkOrigin)
  const logger = options.logger ?? pino({ level: 'warn', base: null }, destination(2))
  const tokens = options.tokens && (await loadTokens(options.tokens, { logger, nowMs: Date.now }))
  const load = options.console === true ? new LoadRecorder({ metrics: serverMetrics(), nowMs: Date.now }) : undefined
  const metrics = load?.metrics ?? serverMetrics()
  const owned = new Resources()
  owned.add(tokens)
  const end = () => owned.close()
  let backend: OpenServer | undefined
  try {
    const parts = await serverOptionsOf(options)
    backend = owned.add(await openServer({ ...parts, logger, metrics }))
    const { store, service } = backend
    if (load) owned.add({ close: load.start(service) })
    const console = load && { folder: consoleFolder(), store, load, network: parts.network, requiresKey: true }
    store.lost?.then((reason) => logger.fatal({ failure: shownFailure(reason) }, 'the store must be reopened'))
    return served({ options, tokens, mountPath, allowOrigins, logger, metrics, backend, console, end })
  } catch (error) {
    owned.add({ close: () => backend?.service.drain() })
    await end()
    throw error
  }
}

/** The console is built into the CLI package, a sibling of this one both in the repository and when installed. */
const consoleFolder = (): string => join(fileURLToPath(import.meta.url), '../../../../cli/dist/console')

/** Detects a closed store, which rejects a read at once. A slow read or another error does not affect readiness. */
function closedError(store: Store): Promise<Error | undefined> {
  const ifClosed = (error: StoreError) => (error.code === 'STORE_CLOSED' ? error : undefined)
  return Promise.race([store.value('ready').then(() => undefined, ifClosed), setImmediate(undefined)])
}

interface Opened {
  readonly options: SyncServerOptions
  readonly tokens: Tokens | undefined
  readonly mountPath: string
  readonly allowOrigins: readonly string[]
  readonly logger: Logger
  readonly metrics: ServerMetrics
  readonly backend: OpenServer
  readonly console: ServerConsole | undefined
  /** Stops maintenance, and closes the control socket and the store. */
  readonly end: () => Promise<void>
}

function served(opened: Opened): SyncServer {
  const { options, mountPath, allowOrigins, logger, metrics, backend, end } = opened
  const limits = { ...defaultServerLimits, ...options.limits }
  const now = Date.now
  const log = boundedLog({ logger, now, limits, onLeftOut: metrics.logLineLeftOut })
  const app = createSyncApp({
    service: backend.service,
    keys: backend.keys,
    access: withHost(accessOf(opened, { limits, log })),
    limits,
    log,
    logger,
    random: randomBytes,
    now,
    version: API_VERSION,
    allowOrigins,
    loopbackOnly: options.authenticate === undefined && !options.insecure,
    tls: false,
    metrics,
    mountPath,
    console: opened.console,
    site: readPages(opened, limits.siteBytesMax),
    storeClosed: typeof options.store === 'object' ? () => closedError(backend.store) : undefined,
  })
  const onCutOff = (count: number): void =>
    log.refused({ count }, 'disconnected clients that do not read their responses')
  const connections = watchConnections({ limits, now, onCutOff })
  app.watch(connections)
  const newRequestId = (): string => randomBytes(12).toString('base64url')
  const entrance = { app, mountPath, answers: new Pending(), connections, logger, newRequestId }
  const handler = nodeHandler(entrance)
  const upgrade = upgradeHandler(entrance)
  let closing: Promise<boolean> | undefined
  const close = (): Promise<boolean> => {
    closing ??= closed(entrance, { backend, graceMs: limits.shutdownGraceMs }).finally(end)
    return closing
  }
  return {
    handler,
    upgrade,
    fetch: fetchHandler(entrance),
    fastify: fastifyPlugin({ mountPath, handler, upgrade, close }),
    service: backend.service,
    tenantLimits: backend.tenantLimits,
    openSocket: localSockets(app, newRequestId),
    metrics: () => metrics.text(),
    review: () => app.review(),
    close,
  }
}

function accessOf(
  { options, tokens, backend, logger }: Opened,
  { limits, log }: { readonly limits: ServerLimits; readonly log: BoundedLog },
): Access {
  const { authenticate, insecure = false } = options
  const { keys, service } = backend
  if (authenticate === undefined) {
    const byKey = accessByKey(keys, { onlyLocal: !insecure })
    if (tokens !== undefined) return accessByToken(byKey, tokens, { ...options.tokens, signOuts: service.signOuts })
    if (insecure && !keys.required()) logger.warn('the server accepts unauthenticated clients from any machine')
    return byKey
  }
  const { policyMsMax } = { ...serviceLimits, ...options.serviceLimits }
  const { scheduler } = service.live
  return accessByCallback({ authenticate, limits, log, policyMsMax, scheduler })
}

/** Shuts down gracefully. Resolves to `true` if nothing had to be aborted. */
async function closed(
  { app, answers, connections, logger }: HandlerOptions,
  { backend, graceMs }: { readonly backend: OpenServer; readonly graceMs: number },
): Promise<boolean> {
  const clean = await shutDown({
    // Close only WebSockets, because plain HTTP connections belong to the application's server.
    sockets: {
      close: () => app.sockets.closed(),
      answered: () => answers.none(),
      closeIdle() {},
      cutOff() {},
    },
    load: app.load,
    logger,
    graceMs,
    farewell: () => app.farewell(),
    drain: () => backend.service.drain(),
    terminate: () => app.terminate(),
  })
  connections.close()
  await app.close(clean)
  return clean
}
