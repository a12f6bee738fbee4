/**
 * `GET /v1/sync`: live sessions over WebSocket. Browsers cannot set headers on a WebSocket, so clients authenticate in
 * the first frame. The origin, which browsers do send, is checked before the upgrade.
 */
import type { IncomingMessage } from 'node:http'
import { isLoopbackHost, type Load, mayConnect, originRefusal, problemOf } from '@joinery/http'
import { encodeFrame } from '@joinery/sync'
import { type UpgradeRefusal, type WebSocketUpgrades, webSocketUpgrades } from '@joinery/transport/websocket-server'
import { senderOf } from '../access/access.ts'
import { ServerError, type ServerErrorCode } from '../errors.ts'
import type { ResolvedOptions } from './context.ts'
import type { Sessions } from './sessions.ts'

interface SyncEndpointOptions extends ResolvedOptions {
  readonly load: Load
  readonly sessions: Sessions
}

export const SYNC_PATH = '/v1/sync'

export function syncEndpoint(options: SyncEndpointOptions): WebSocketUpgrades {
  const { random, service, sessions, mountPath = '' } = options
  return webSocketUpgrades({
    path: mountPath + SYNC_PATH,
    messageBytesMax: service.live.limits.frameBytesMax,
    newId: () => Buffer.from(random(12)).toString('base64url'),
    check: (request, id) => checkUpgrade(request, id, options),
    onConnection(link, name, request) {
      const session = sessions.accept(link, name)
      session.sentBy(senderOf(request))
      return session
    },
  })
}

/** Error details contain caller-supplied text, so they are truncated to this length in the log. */
const LOGGED_MAX = 200

/** Applies the usual shutdown, host and origin checks to a WebSocket upgrade request. */
function checkUpgrade(
  request: IncomingMessage,
  requestId: string,
  options: SyncEndpointOptions,
): UpgradeRefusal | undefined {
  const { load, access, loopbackOnly, allowOrigins, limits, log, metrics, mountPath } = options
  const { host = '', origin, 'x-forwarded-host': forwarded } = request.headers
  if (load.draining) return refusal('SHUTTING_DOWN', 'the server is stopping and accepts no new connections')
  if (loopbackOnly && access.isOpen() && !isLoopbackHost(host.replace(/:\d*$/, ''))) {
    return refusal('HOST_UNKNOWN', `the host ${JSON.stringify(host)} is not a loopback name or address`)
  }
  const forwardedHost = forwarded?.toString()
  if (!mayConnect({ origin, host, forwardedHost, allowOrigins })) {
    const message = originRefusal(origin, mountPath !== undefined)
    const goodbye = { kind: 'goodbye', code: 'origin_forbidden', message, retryAfterMs: 0, windowMs: 0 } as const
    return { ...refusal('ORIGIN_FORBIDDEN', message), farewell: encodeFrame(goodbye) }
  }
  return undefined

  function refusal(code: ServerErrorCode, detail: string): UpgradeRefusal {
    const error = new ServerError(code, detail.slice(0, limits.headersBytesMax))
    const { status } = error
    metrics?.refused('http', code)
    log.refused(
      { requestId, method: 'GET', route: SYNC_PATH, status, code, detail: detail.slice(0, LOGGED_MAX) },
      'refused',
    )
    return { status, problem: problemOf(error, requestId) }
  }
}
