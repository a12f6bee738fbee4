/**
 * The server side of WebSocket connections (RFC 6455), on an existing HTTP server. Messages are binary, and their size
 * is checked before allocation. Large messages to browsers are compressed.
 */
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Link, LinkClose } from '@joinery/sync'
import { CompressedMessages, mayCompress } from './compressed-messages.ts'
import { corkForTick } from './corking.ts'
import { inflateSmallMessages } from './inflate-small.ts'
import { closeMsMax, frameChunksMax, messageFragmentsMax } from './limits.ts'
import { WholeMessages, wholeMessageBytesMax } from './whole-message.ts'
import type { ServerOptions, WebSocket, WebSocketServer } from './ws.ts'
import { isBuiltIn, serverClass } from './ws-on-bun.ts'

/** Events of a connection. */
export interface LinkEvents {
  /** Called with each complete frame, in order. */
  receive(frame: Uint8Array): void
  /** Called for a WebSocket-level ping or pong, as opposed to a session frame. */
  pinged(): void
  /** Called when the send buffer is empty or nearly empty. */
  drained(): void
  /** Called when the connection has ended. */
  closed(): void
}

/** Why a request is not upgraded. */
export interface UpgradeRefusal {
  readonly status: number
  /** The response body, sent as `application/problem+json`. */
  readonly problem: object
  /** A frame to send over a briefly accepted WebSocket, because browsers hide the body of a refused upgrade. */
  readonly farewell?: Uint8Array
}

export interface WebSocketAcceptorOptions {
  readonly path: string
  readonly messageBytesMax: number
  /** Creates an id for each upgrade request and its connection. The response carries it as `X-Request-ID`. */
  readonly newId: () => string
  /** Checks a request before the upgrade. Returns a refusal, or undefined to accept it. */
  readonly check: (request: IncomingMessage, id: string) => UpgradeRefusal | undefined
  readonly onConnection: (link: Link, id: string, request: IncomingMessage) => LinkEvents
}

export interface WebSocketAcceptor {
  /** Number of open connections. */
  readonly size: number
  /** Terminates all connections immediately. */
  terminate(): void
}

/** A `WebSocketAcceptor` for servers that dispatch upgrade requests themselves. */
export interface WebSocketUpgrades extends WebSocketAcceptor {
  /** Upgrades or refuses a request. Requests for other paths get 404. */
  readonly upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void
  /** Resolves once no connection is open. */
  closed(): Promise<void>
}

/** Starts accepting WebSocket connections at `options.path`. Upgrade requests for other paths get 404. */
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

/** Compress each message independently, so its size reveals nothing about a credential or another document. */
const SEPARATE_MESSAGES = { serverNoContextTakeover: true, clientNoContextTakeover: true }

function upgrader(options: ServerOptions, ids: WeakMap<IncomingMessage, string>): WebSocketServer {
  const upgrades = new (serverClass())(options)
  // Respond to a malformed upgrade request with 400.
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
    // `connect` answers pings itself, so that pongs do not pile up for a client that is not reading.
    autoPong: false,
  }
}

const NOT_FOUND: UpgradeRefusal = { status: 404, problem: { title: 'There is no WebSocket endpoint at this path' } }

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
    // The client disconnected before reading the refusal, so just release the socket.
    return socket.destroy()
  })
  // Destroy the socket, or a client that keeps its end open could hold it forever.
  socket.once('finish', () => socket.destroy())
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`)
}

/** Sends a last frame and closes. Incoming frames are ignored. */
function part(webSocket: WebSocket, farewell: Uint8Array): void {
  webSocket.on('error', () => {
    // Ignore errors: the connection is closing anyway, and the farewell frame gives the reason.
  })
  webSocket.send(farewell)
  webSocket.close(1008)
}

/** Low-water mark: a socket with no more than this buffered counts as drained. */
const LITTLE_BYTES = 4_096

interface Connection {
  readonly webSocket: WebSocket
  /** The socket underneath the WebSocket. */
  readonly socket: Duplex
  readonly whole: WholeMessages
  /** Present if the connection has negotiated compression. */
  readonly compressed?: CompressedMessages
}

function connect({ webSocket, socket, whole, compressed }: Connection, open: (link: Link) => LinkEvents): void {
  const builtIn = isBuiltIn(webSocket)
  const link: Link = {
    get waitingBytes() {
      return socket.writableLength
    },
    send(frame) {
      if (webSocket.readyState !== webSocket.OPEN) return
      if (builtIn) return webSocket.send(frame, sent)
      corkForTick(socket)
      // Small writes usually flush in this tick, so skip the callback, which would add about 10% to their cost.
      const onSent = frame.length + socket.writableLength > LITTLE_BYTES ? sent : undefined
      const message = compressed?.of(frame)
      // `ws` writes synchronously unless it compresses, so all three paths preserve the order.
      if (message !== undefined) socket.write(message, onSent)
      else if (frame.length <= wholeMessageBytesMax) socket.write(whole.of(frame), onSent)
      else webSocket.send(frame, { compress: false }, sent)
    },
    close: (code: LinkClose) => webSocket.close(code),
    drop: () => webSocket.terminate(),
  }
  const events = open(link)
  function sent(): void {
    // Do not wait for an empty buffer, because later frames may have no callback.
    if (socket.writableLength <= LITTLE_BYTES) events.drained()
  }
  inflateSmallMessages(webSocket)
  webSocket.binaryType = 'nodebuffer'
  webSocket.on('message', (data: Buffer, isBinary: boolean) => {
    // Use a plain `Uint8Array`: `slice` on a `Buffer` does not copy, and mixing both types slows down the code.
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
    // Ignore errors: the `close` event that follows reports the end of the connection.
  })
}
