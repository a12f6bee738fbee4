/** Entry points for the application's HTTP server: Node requests, web requests and upgrade requests. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import {
  belowMount,
  type HttpEnv,
  type Pending,
  problemOf,
  requestListener,
  type WatchedConnections,
} from '@joinery/http'
import type { Logger } from 'pino'
import { ServerError } from '../errors.ts'
import { SYNC_PATH } from '../http/sync-endpoint.ts'
import type { SyncApp } from '../sync-app.ts'

/** A request listener for `node:http` that also works as Express middleware. */
export type NodeHandler = (request: IncomingMessage, response: ServerResponse, next?: (error?: unknown) => void) => void

/** A listener for the `upgrade` event of a Node HTTP server, which accepts WebSockets. */
export type UpgradeHandler = (request: IncomingMessage, socket: Duplex, head: Buffer) => void

/** Handles a web request. `env` (Hono's `c.env` on Node) gives the client address, needed without `authenticate`. */
export type FetchHandler = (request: Request, env?: unknown) => Promise<Response>

export interface HandlerOptions {
  readonly app: SyncApp
  readonly mountPath: string
  /** Responses in progress. */
  readonly answers: Pending
  readonly connections: WatchedConnections
  readonly logger: Logger
  readonly newRequestId: () => string
}

/** Express removes the mount path from `url`, and keeps the original here. */
type RoutedRequest = IncomingMessage & { readonly originalUrl?: string; readonly baseUrl?: string }

export function nodeHandler({ app, mountPath, answers, logger, newRequestId }: HandlerOptions): NodeHandler {
  const listener = requestListener(app.fetch, { newRequestId, keepGlobals: true })
  const warnOnce = once(logger)
  return (request: RoutedRequest, response, next) => {
    const { originalUrl = request.url } = request
    const path = belowMount(pathOf(originalUrl), mountPath)
    // When mounted at the root, claim only `/v1/` and leave other paths to the application.
    const isOurs = path !== undefined && (mountPath !== '' || path.startsWith('/v1/'))
    if (!isOurs && next !== undefined) return next(misplaced(request, mountPath))
    const problem = problemWith(request, path, mountPath)
    if (problem !== undefined) return refuse(response, problem, newRequestId())
    if (path === SYNC_PATH) warnOnce({}, NOT_UPGRADED)
    response.once('close', answers.begin())
    // Restore the mount path that Express stripped, because the router expects the full path.
    request.url = originalUrl
    void listener(request, response)
  }
}

const NOT_UPGRADED =
  "a WebSocket request arrived without an upgrade: the HTTP server needs .on('upgrade', sync.upgrade), and proxies must forward the Upgrade header"

/** Returns a function that logs only its first warning, so that retrying clients do not flood the log. */
function once(logger: Logger): (members: object, message: string) => void {
  let hasWarned = false
  return (members, message) => {
    if (!hasWarned) logger.warn(members, message)
    hasWarned = true
  }
}

function problemWith(
  { readableDidRead }: RoutedRequest,
  path: string | undefined,
  mountPath: string,
): ServerError | undefined {
  if (path === undefined)
    return new ServerError('ROUTE_UNKNOWN', `the sync server only handles paths under ${mountPath}`)
  return readableDidRead ? new ServerError('INTERNAL', READ_BEFORE) : undefined
}

const READ_BEFORE =
  'another middleware has read the body: mount the sync server before express.json() and other body parsers'

/** Returns an error if Express's mount path differs from the `path` option, which would break WebSockets. */
function misplaced({ url = '', baseUrl = '' }: RoutedRequest, mountPath: string): Error | undefined {
  if (baseUrl === '' || !url.startsWith('/v1/')) return undefined
  const message = `the sync server is mounted at ${baseUrl}, but its path is ${JSON.stringify(mountPath)}`
  return new Error(`${message}: use createSyncServer({ path: '${baseUrl}' })`)
}

function refuse(response: ServerResponse, error: ServerError, requestId: string): void {
  response.writeHead(error.status, { 'Content-Type': 'application/problem+json', 'X-Request-ID': requestId })
  response.end(JSON.stringify(problemOf(error, requestId)))
}

export function fetchHandler({ app, answers, logger }: HandlerOptions): FetchHandler {
  const warnOnce = once(logger)
  return async (request, env) => {
    const { incoming } = (env ?? {}) as HttpEnv['Bindings']
    if (request.url.endsWith(SYNC_PATH)) warnOnce({}, NOT_UPGRADED)
    const end = answers.begin()
    try {
      // Do not pass Node's request, because the framework may already be reading its body as a web stream.
      return await app.fetch(request, { remoteAddress: incoming?.socket.remoteAddress })
    } finally {
      end()
    }
  }
}

export function upgradeHandler({ app, mountPath, connections, logger }: HandlerOptions): UpgradeHandler {
  const warnOnce = once(logger)
  return (request, socket, head) => {
    const path = pathOf(request.url)
    const isOurs = path === mountPath + SYNC_PATH
    if (isOurs) connections.watch(socket as Socket)
    else if (path.endsWith(SYNC_PATH)) {
      const told = path.slice(0, -SYNC_PATH.length)
      const message = `a client expects the sync server at ${told || '/'}: set the path of createSyncServer accordingly`
      warnOnce({ path, mountPath }, message)
    }
    if (isOurs || !othersListen(socket)) app.sockets.upgrade(request, socket, head)
  }
}

/** Whether the HTTP server has other upgrade listeners, such as that of a development server. */
function othersListen(socket: Duplex & { readonly server?: Server }): boolean {
  // A socket without a server was injected for another listener, as by `injectWS` of @fastify/websocket.
  return socket.server === undefined || socket.server.listenerCount('upgrade') > 1
}

export function pathOf(url = '/'): string {
  return url.split(/[?#]/, 1)[0] ?? '/'
}
