/** The parts of Cloudflare's WebSocket hibernation API that are used. */

/** The server's end of a WebSocket, which outlives the Durable Object's memory. */
export interface ObjectSocket {
  /** 1 while the socket is open. */
  readonly readyState: number
  /** Queues a message. Throws after `close`. */
  send(data: Uint8Array): void
  /** Starts or completes the closing handshake. */
  close(code?: number): void
  /** Keeps a small value with the socket. */
  serializeAttachment(value: unknown): void
  /** Returns that value, or null. */
  deserializeAttachment(): unknown
}

/** The socket methods of `DurableObjectState`. */
export interface SocketState {
  /** Delivers the socket's events to the object's handlers. */
  acceptWebSocket(socket: ObjectSocket): void
  /** Returns the accepted sockets, including those that are closing. */
  getWebSockets(): ObjectSocket[]
  /** Makes the runtime reply to one text message without waking the object. */
  setWebSocketAutoResponse(pair: object): void
}

declare const WebSocketPair: new () => Record<0 | 1, ObjectSocket>
declare const WebSocketRequestResponsePair: new (request: string, response: string) => object

const OPEN = 1
const CLOSED = 3

export function isOpen(socket: ObjectSocket): boolean {
  return socket.readyState === OPEN
}

export function sendTo(socket: ObjectSocket, frame: Uint8Array): void {
  if (isOpen(socket)) socket.send(frame)
}

export function closeSocket(socket: ObjectSocket, code: number): void {
  if (socket.readyState !== CLOSED) socket.close(code)
}

export function answerPings(state: SocketState): void {
  state.setWebSocketAutoResponse(new WebSocketRequestResponsePair('ping', 'pong'))
}

export function upgrade(state: SocketState, name: string): { socket: ObjectSocket; response: Response } {
  const { 0: webSocket, 1: socket } = new WebSocketPair()
  state.acceptWebSocket(socket)
  const init = { status: 101, headers: { 'X-Request-ID': name }, webSocket }
  return { socket, response: new Response(null, init) }
}
