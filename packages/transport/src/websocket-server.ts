/**
 * The server's end of WebSocket connections (RFC 6455), on an existing HTTP server. Messages are binary, whole and
 * bounded before they are allocated. Large messages to browsers are compressed.
 */
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Link, LinkClose } from '@joinery/sync'
import { CompressedMessages, mayCompress } from './compressed-messages.ts'
import { inflateSmallMessages } from './inflate-small.ts'
import { closeMsMax, frameChunksMax, messageFragmentsMax } from './limits.ts'
import { WholeMessages, wholeMessageBytesMax } from './whole-message.ts'
import { type ServerOptions, type WebSocket, WebSocketServer } from './ws.ts'

/** Events of a connection. */
export interface LinkEvents {
  receive(frame: Uint8Array): void
  /** A ping or pong of WebSocket itself, below the session. */
  pinged(): void
  /** The frames that were sent have left, or most of them. */
  drained(): void
  closed(): void
}

/** Why a request is not upgraded. */
export interface UpgradeRefusal {
  readonly status: number
  /** Written as the body, `application/problem+json`. */
  readonly problem: object
  /** Sent instead, over a connection that is closed at once: pages cannot read the body of a refused upgrade. */
  readonly farewell?: Uint8Array
}

export interface WebSocketAcceptorOptions {
  readonly path: string
  readonly messageBytesMax: number
  /** Makes an id for each request to upgrade and the connection it becomes. The answer carries it as `X-Request-ID`. */
  readonly newId: () => string
  /** Looks at a request before it is upgraded. */
  readonly check: (request: IncomingMessage, id: string) => UpgradeRefusal | undefined
  readonly onConnection: (link: Link, id: string, request: IncomingMessage) => LinkEvents
}

export interface WebSocketAcceptor {
  /** Connections that are open. */
  readonly size: number
  /** Ends all connections at once. */
  terminate(): void
}

/** The same for a server that passes requests to upgrade on by itself. */
export interface WebSocketUpgrades extends WebSocketAcceptor {
  /** Upgrades a request, or refuses it: with 404 at any other path. */
  readonly upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void
  /** Resolves once no connection is open. */
  closed(): Promise<void>
}

/** Begins to accept connections at a path. Requests to upgrade at any other are refused with 404. */
export function acceptWebSockets(server: Server, options: WebSocketAcceptorOptions): WebSocketAcceptor {
  const upgrades = webSocketUpgrades(options)
  server.on('upgrade', upgrades.upgrade)
  return upgrades
}

export function webSocketUpgrades(options: WebSocketAcceptorOptions): WebSocketUpgrades {
  const sockets = new Set<WebSocket>()
  const waiting: (() => void)[] = []
  const ids = new WeakMap<IncomingMessage, string>()
  const plain = upgrader(settings(options.messageBytesMax), ids)
  const compressing = upgrader({ ...settings(options.messageBytesMax), perMessageDeflate: SEPARATE_MESSAGES }, ids)
  const compressed = new CompressedMessages()
  const whole = new WholeMessages()
  const ended = (webSocket: WebSocket): void => {
    sockets.delete(webSocket)
    if (sockets.size === 0) for (const resolve of waiting.splice(0)) resolve()
  }
  return {
    get size() {
      return sockets.size
    },
    upgrade(request, socket, head) {
      const id = options.newId()
      const refusal = pathOf(request) === options.path ? options.check(request, id) : NOT_FOUND
      const farewell = refusal?.farewell
      if (refusal !== undefined && farewell === undefined) return refuse(socket, refusal, id)
      ids.set(request, id)
      const upgrades = mayCompress(request) ? compressing : plain
      upgrades.handleUpgrade(request, socket, head, (webSocket) => {
        sockets.add(webSocket)
        webSocket.on('close', () => ended(webSocket))
        if (farewell !== undefined) return part(webSocket, farewell)
        const connection = { webSocket, socket, whole, ...(webSocket.extensions !== '' && { compressed }) }
        connect(connection, (link) => options.onConnection(link, id, request))
      })
    },
    closed: () => (sockets.size === 0 ? Promise.resolve() : new Promise((resolve) => waiting.push(resolve))),
    terminate() {
      for (const socket of sockets) socket.terminate()
    },
  }
}

/** No message refers to an earlier one, so its size reveals nothing about a credential or another document. */
const SEPARATE_MESSAGES = { serverNoContextTakeover: true, clientNoContextTakeover: true }

function upgrader(options: ServerOptions, ids: WeakMap<IncomingMessage, string>): WebSocketServer {
  const upgrades = new WebSocketServer(options)
  // A malformed request to upgrade.
  upgrades.on('wsClientError', (error, socket, request) => {
    refuse(socket, { status: 400, problem: { title: error.message, status: 400 } }, ids.get(request) ?? '')
  })
  upgrades.on('headers', (headers, request) => void headers.push(`X-Request-ID: ${ids.get(request) ?? ''}`))
  return upgrades
}

function settings(messageBytesMax: number): ServerOptions & { readonly closeTimeout: number } {
  return {
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: messageBytesMax,
    maxFragments: messageFragmentsMax,
    maxBufferedChunks: frameChunksMax,
    closeTimeout: closeMsMax,
    // Pings are answered below: for a client that does not read, the answers would only pile up.
    autoPong: false,
  }
}

const NOT_FOUND: UpgradeRefusal = { status: 404, problem: { title: 'There is nothing to upgrade to at this path' } }

function pathOf({ url = '' }: IncomingMessage): string {
  const end = url.search(/[?#]/)
  return end < 0 ? url : url.slice(0, end)
}

function refuse(socket: Duplex, { status, problem }: UpgradeRefusal, id: string): void {
  const body = JSON.stringify(problem)
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'Content-Type: application/problem+json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    `X-Request-ID: ${id}`,
    'Connection: close',
  ]
  socket.on('error', () => {
    // The client left before it read the refusal.
    return socket.destroy()
  })
  // Not left half-open: a client that keeps its end open would hold the socket for ever.
  socket.once('finish', () => socket.destroy())
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`)
}

/** Sends a last frame and closes. Incoming frames are ignored. */
function part(webSocket: WebSocket, farewell: Uint8Array): void {
  webSocket.on('error', () => {
    // The connection is ending anyway, and the farewell says why.
  })
  webSocket.send(farewell)
  webSocket.close(1008)
}

/** So little may wait at any time: no sender waits for it to leave. */
const LITTLE_BYTES = 4_096

/** Sockets that keep what is written to them until the end of the turn, so that frames of many documents leave with one system call. */
const corked = new Set<Duplex>()

function gather(socket: Duplex): void {
  if (corked.has(socket)) return
  if (corked.size === 0) process.nextTick(release)
  corked.add(socket)
  socket.cork()
}

function release(): void {
  for (const socket of corked) socket.uncork()
  corked.clear()
}

interface Connection {
  readonly webSocket: WebSocket
  /** What the WebSocket writes to. */
  readonly socket: Duplex
  readonly whole: WholeMessages
  /** Present if the connection has negotiated compression. */
  readonly compressed?: CompressedMessages
}

function connect({ webSocket, socket, whole, compressed }: Connection, open: (link: Link) => LinkEvents): void {
  const link: Link = {
    get waitingBytes() {
      return socket.writableLength
    },
    send(frame) {
      if (webSocket.readyState !== webSocket.OPEN) return
      gather(socket)
      // Most frames leave with the turn, and a callback for each costs a tenth of sending it.
      const onSent = frame.length + socket.writableLength > LITTLE_BYTES ? sent : undefined
      const message = compressed?.of(frame)
      // The library writes at once unless it compresses, so all three ways keep the order.
      if (message !== undefined) socket.write(message, onSent)
      else if (frame.length <= wholeMessageBytesMax) socket.write(whole.of(frame), onSent)
      else webSocket.send(frame, { compress: false }, sent)
    },
    close: (code: LinkClose) => webSocket.close(code),
    drop: () => webSocket.terminate(),
  }
  const events = open(link)
  function sent(): void {
    // The frames behind this one may have no callback.
    if (socket.writableLength <= LITTLE_BYTES) events.drained()
  }
  inflateSmallMessages(webSocket)
  webSocket.binaryType = 'nodebuffer'
  webSocket.on('message', (data: Buffer, isBinary: boolean) => {
    // One kind of bytes everywhere: a `Buffer` copies nothing when it is sliced, and makes code for both kinds slower.
    if (isBinary) events.receive(new Uint8Array(data.buffer, data.byteOffset, data.length))
    else webSocket.close(1003)
  })
  webSocket.on('ping', (data: Buffer) => {
    events.pinged()
    if (socket.writableLength <= LITTLE_BYTES) webSocket.pong(data)
  })
  webSocket.on('pong', () => events.pinged())
  webSocket.on('close', () => events.closed())
  webSocket.on('error', () => {
    // A `close` event follows, which is reported.
  })
}
