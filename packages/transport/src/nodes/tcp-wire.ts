/** Connections over TCP: `tcp://HOST:PORT`. */

import { once } from 'node:events'
import { type AddressInfo, connect, createServer, isIPv6, type Server } from 'node:net'
import type { Duplex } from 'node:stream'
import { TransportError } from './errors.ts'
import { type HostPort, parseHostPort } from './host-port.ts'
import { addressBytesMax } from './limits.ts'
import type { Wire } from './wire.ts'

const SCHEME = 'tcp://'

/** Length of the operating system's queue of connections waiting to be accepted. */
const BACKLOG = 128

/** @param listen `tcp://HOST:PORT`. Without it, the node only makes outgoing connections. */
export function tcpWire(listen: string | undefined): Wire {
  const place = listen === undefined ? undefined : parse(listen)
  let server: Server | undefined
  return {
    schemes: ['tcp:'],
    check: (address) => void parse(address),
    async listen(accept, onError) {
      if (place === undefined) return ''
      server = createServer({ noDelay: true }, (socket) => accept(socket, socket.remoteAddress ?? ''))
      await listening(server, place, onError)
      return tcpAddress(place.host, (server.address() as AddressInfo).port)
    },
    dial(address): Duplex {
      const { host, port } = parse(address)
      return connect({ host, port, noDelay: true })
    },
    close: () => new Promise((resolve) => (server === undefined ? resolve() : void server.close(() => resolve()))),
  }
}

/** Starts a server and resolves once it is listening. Rejects with `TRANSPORT_UNAVAILABLE`. */
export async function listening(
  server: Server,
  { host, port }: HostPort,
  onError?: (error: Error) => void,
): Promise<void> {
  await once(server.listen({ host, port, backlog: BACKLOG }), 'listening').catch((cause: Error) => {
    throw new TransportError('TRANSPORT_UNAVAILABLE', `cannot listen on ${host}:${port}: ${cause.message}`, { cause })
  })
  server.on('error', (error) => onError?.(error))
}

/** Formats an address for dialling. Returns an empty string for a wildcard host. */
function tcpAddress(host: string, port: number): string {
  if (host === '0.0.0.0' || host === '::') return ''
  return `tcp://${isIPv6(host) ? `[${host}]` : host}:${port}`
}

function parse(address: string): HostPort {
  const place = address.startsWith(SCHEME) ? parseHostPort(address.slice(SCHEME.length)) : undefined
  if (place === undefined || Buffer.byteLength(address) > addressBytesMax) {
    throw new TransportError('TRANSPORT_ADDRESS', `expected tcp://HOST:PORT, got ${JSON.stringify(address)}`)
  }
  return place
}
