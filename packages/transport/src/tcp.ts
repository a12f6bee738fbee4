/** Transport between nodes over TCP, with TLS 1.3 at both ends. */
import { createServer } from 'node:net'
import type { NodeTransport } from './nodes/port.ts'
import { type SecureTransportOptions, secureTransport } from './nodes/secure-transport.ts'
import { listening, tcpWire } from './nodes/tcp-wire.ts'

/** Options of `tcpTransport`. */
export interface TcpTransportOptions extends SecureTransportOptions {
  /** The listen address, `tcp://HOST:PORT`. Port 0 picks a free port. If omitted, this node only dials out. */
  readonly listen?: string
}

/** Creates a node transport over TCP. Throws `TRANSPORT_ADDRESS` or `TRANSPORT_IDENTITY`. */
export function tcpTransport({ listen, ...options }: TcpTransportOptions): NodeTransport {
  return secureTransport(tcpWire(listen), options)
}

/**
 * Briefly listens on `tcp://HOST:PORT` or `ws://HOST:PORT/PATH`, so that a node detects a port conflict before it
 * creates a store. Throws `TRANSPORT_UNAVAILABLE`.
 */
export async function tryListening(address: string): Promise<void> {
  const { hostname, port } = new URL(address)
  const server = createServer((socket) => socket.destroy())
  await listening(server, { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 80) })
  await new Promise((resolve) => server.close(resolve))
}
