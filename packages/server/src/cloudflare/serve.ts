/** Dispatches a request to the administration, the sockets or the HTTP application. */
import { mayConnect, originRefusal } from '@joinery/http'
import { encodeFrame } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import { isAdminKey } from './access.ts'
import { handleAdmin } from './admin/admin.ts'
import type { Lifecycle } from './lifecycle.ts'
import { asServed, rawHeaders } from './requests.ts'
import { targetOf } from './route.ts'

declare const WebSocketPair: new () => Record<0 | 1, { accept(): void } & Pick<WebSocket, 'send' | 'close'>>

const ADMIN = '/admin'
const POLICY_VIOLATION = 1008

export async function serve(request: Request, life: Lifecycle): Promise<Response> {
  const { tenant, path } = targetOf(new URL(request.url))
  if (tenant !== life.tenant) throw new ServerError('FORBIDDEN', 'the request was routed to another tenant')
  if (path === '/v1/sync' && request.headers.get('upgrade')?.toLowerCase() === 'websocket') {
    return refuseOrigin(request, life) ?? life.withSockets((sockets) => sockets.accept(request))
  }
  const response = await (path.startsWith(ADMIN)
    ? administer(request, path.slice(ADMIN.length), life)
    : callApi(asServed(request, path), life))
  const isRefused = response.status >= 400 && response.status < 500
  if (!isRefused && !['GET', 'HEAD', 'OPTIONS'].includes(request.method)) life.wakeClients()
  return response
}

async function callApi(request: Request, life: Lifecycle): Promise<Response> {
  const call = () => life.withServer(({ app }) => app.fetch(request, { rawHeader: rawHeaders(request, life.tenant) }))
  const existed = life.exists
  const response = await call()
  // The first authenticated request creates the tenant, and is refused before its body is read.
  return !existed && life.exists && response.status === 503 && !request.bodyUsed ? call() : response
}

function administer(request: Request, path: string, life: Lifecycle): Promise<Response> {
  const { adminKey } = life.options
  const sent = /^Bearer (\S+)$/i.exec(request.headers.get('authorization') ?? '')?.[1]
  if (isAdminKey(sent, adminKey)) return handleAdmin(request, path, life)
  throw new ServerError('UNAUTHENTICATED', adminKey ? 'the admin key is not valid' : 'the Worker has no admin key', {
    words: { title: 'The admin key is required', advice: 'Use the secret that the Worker passes as `adminKey`.' },
  })
}

/** Refuses a page of a foreign origin with a frame, because browsers hide the response to an upgrade. */
function refuseOrigin({ url, headers }: Request, { options: { allowOrigins = [] } }: Lifecycle): Response | undefined {
  const origin = headers.get('origin') ?? undefined
  const forwardedHost = headers.get('x-forwarded-host') ?? undefined
  if (mayConnect({ origin, host: new URL(url).host, forwardedHost, allowOrigins })) return undefined
  const { 0: webSocket, 1: own } = new WebSocketPair()
  const message = originRefusal(origin, true)
  own.accept()
  own.send(encodeFrame({ kind: 'goodbye', code: 'origin_forbidden', message, retryAfterMs: 0, windowMs: 0 }))
  own.close(POLICY_VIOLATION)
  return new Response(null, { status: 101, webSocket } as ResponseInit)
}
