/** Wraps the application in Node's HTTP server: timeouts, TLS, and responses to malformed requests. */
import { createServer as createHttpServer, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { Socket } from 'node:net'
import { adapterOptions, type FetchCallback } from './adapter-options.ts'
import { HttpError } from './errors.ts'
import { holdRequest } from './held-request.ts'
import type { HttpLimits } from './limits.ts'
import { begunRequests } from './load.ts'
import { Pending } from './pending.ts'
import { problemOf } from './problem.ts'
import { StartError } from './start-error.ts'

/** A certificate chain and its private key, in PEM format. */
export interface TlsIdentity {
  /** The server's certificate, followed by any intermediate certificates. */
  readonly cert: string | Uint8Array
  /** The private key of the server's certificate. */
  readonly key: string | Uint8Array
}

export interface ListenerOptions {
  readonly fetch: FetchCallback
  readonly limits: HttpLimits
  readonly tls: TlsIdentity | undefined
  readonly newRequestId: () => string
}

/** Node's HTTP server, extended to track pending responses. */
export type Listener = Server & {
  /** Resolves when all responses have been sent. */
  answered(): Promise<void>
}

/** How long a connection stays open after a malformed request. */
const LINGER_MS = 1000
/** How often Node looks for connections that exceeded a timeout. */
const TIMEOUT_CHECK_MS = 1000

export function createListener({ fetch, limits, tls, newRequestId }: ListenerOptions): Listener {
  const serverOptions = {
    maxHeaderSize: limits.headersBytesMax,
    headersTimeout: limits.headersTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.keepAliveTimeoutMs,
    // Allow as much time for the TLS handshake as for the headers.
    handshakeTimeout: limits.headersTimeoutMs,
    // Let the application reject a missing `Host` header, so that the error has a request id.
    requireHostHeader: false,
    // Ignore upgrades to protocols other than WebSocket.
    shouldUpgradeCallback: ({ headers }: IncomingMessage) => headers.upgrade?.toLowerCase() === 'websocket',
    connectionsCheckingInterval: TIMEOUT_CHECK_MS,
  }
  const server = tls === undefined ? createHttpServer(serverOptions) : secure(serverOptions, tls)
  answerRequests(server, fetch, newRequestId)
  server.maxConnections = limits.connectionsMax
  // Node silently drops excess headers. Accept one extra so that the application can detect and reject the request.
  server.maxHeadersCount = limits.headersMax + 1
  server.setTimeout(limits.idleTimeoutMs)
  makeRoom(server)
  server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy()
      return
    }
    socket.end(rawProblem(refusalOf(error, limits.headersBytesMax), newRequestId()))
    // Give the client time to read the response, then close the connection regardless.
    setTimeout(() => socket.destroy(), LINGER_MS).unref()
  })
  return Object.assign(server, { answered: trackAnswers(server) })
}

/** Loads the adapter at the first request. It brings in Node's `fetch` and HTTP/2, which WebSockets do not need. */
function answerRequests(server: Server, fetch: FetchCallback, newRequestId: () => string): void {
  const load = async (): Promise<RequestListener> =>
    (await import('@hono/node-server')).getRequestListener(fetch, adapterOptions({ newRequestId }))
  let listener: RequestListener | undefined
  server.on('request', async (request, response) => {
    if (server.listening) begunRequests.add(request)
    try {
      listener ??= await holdRequest(request, load)
    } catch (error) {
      response.destroy()
      server.emit('error', error)
    }
    // The adapter would never notice a caller that left while it was loading.
    if (!response.destroyed) listener?.(request, response)
  })
}

/** Minimum interval between sweeps for idle connections. */
const ROOM_MS = 1000

/** Closes idle connections when the server reaches its connection limit. */
function makeRoom(server: Server): void {
  let isResting = false
  server.on('drop', () => {
    if (isResting) return
    isResting = true
    server.closeIdleConnections()
    setTimeout(() => {
      isResting = false
    }, ROOM_MS).unref()
  })
}

function trackAnswers(server: Server): () => Promise<void> {
  const answers = new Pending()
  server.prependListener('request', (_, response) => void response.once('close', answers.begin()))
  return () => answers.none()
}

function secure(options: object, { cert, key }: TlsIdentity): Server {
  const pem = (bytes: string | Uint8Array): string | Buffer => (typeof bytes === 'string' ? bytes : Buffer.from(bytes))
  const identity = { cert: pem(cert), key: pem(key), minVersion: 'TLSv1.3' as const }
  try {
    return createHttpsServer({ ...options, ...identity })
  } catch (cause) {
    throw new StartError(
      'START_TLS_INVALID',
      `the TLS certificate and key cannot be used: ${(cause as Error).message}`,
      'Set --tls-cert to a PEM certificate chain and --tls-key to its unencrypted PEM private key.',
      { cause },
    )
  }
}

function refusalOf(error: NodeJS.ErrnoException, headersBytesMax: number): HttpError {
  if (error.code === 'HPE_HEADER_OVERFLOW') {
    const detail = `the request line and headers exceed ${headersBytesMax} bytes`
    return new HttpError('HEADERS_TOO_LARGE', detail, { cause: error })
  }
  if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') {
    return new HttpError('REQUEST_TIMEOUT', 'the request did not arrive in time', { cause: error })
  }
  return new HttpError('BODY_INVALID', 'the request is not valid HTTP/1.1', { cause: error })
}

/** Builds a raw HTTP response, because Node provides no response object after a parser error. */
function rawProblem(error: HttpError, requestId: string): string {
  const body = JSON.stringify(problemOf(error, requestId))
  return [
    `HTTP/1.1 ${error.status} ${error.title}`,
    'Content-Type: application/problem+json',
    `X-Request-ID: ${requestId}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
    '',
    body,
  ].join('\r\n')
}
