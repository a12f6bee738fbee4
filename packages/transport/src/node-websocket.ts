/** Transport between nodes that tunnels their TLS 1.3 connection through a WebSocket, to pass through proxies. */
import type { NodeTransport } from './nodes/port.ts'
import { type SecureTransportOptions, secureTransport } from './nodes/secure-transport.ts'
import { websocketWire } from './nodes/websocket-wire.ts'

export interface NodeWebsocketTransportOptions extends SecureTransportOptions {
  /** The listen address, `ws://HOST:PORT/PATH`. Port 0 picks a free port. If omitted, this node only dials out. */
  readonly listen?: string
}

/** Creates a node transport over WebSockets. Throws `TRANSPORT_ADDRESS` or `TRANSPORT_IDENTITY`. */
export function nodeWebsocketTransport({ listen, ...options }: NodeWebsocketTransportOptions): NodeTransport {
  return secureTransport(websocketWire(listen), options)
}
