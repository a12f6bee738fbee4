/** Transport between nodes that tunnels their TLS 1.3 connection through a WebSocket, to pass through proxies. */
import type { NodeTransport } from './nodes/port.ts'
import { type SecureTransportOptions, secureTransport } from './nodes/secure-transport.ts'
import { websocketWire } from './nodes/websocket-wire.ts'

export interface NodeWebsocketTransportOptions extends SecureTransportOptions {
  /** `ws://HOST:PORT/PATH`, port 0 for any free one. Without it this node only dials. */
  readonly listen?: string
}

/** Throws `TRANSPORT_ADDRESS`, `TRANSPORT_IDENTITY`. */
export function nodeWebsocketTransport({ listen, ...options }: NodeWebsocketTransportOptions): NodeTransport {
  return secureTransport(websocketWire(listen), options)
}
