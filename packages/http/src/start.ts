/** Chooses and binds the listen address. Only loopback is allowed unless API keys exist or `insecure` is set. */

import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { formatOrigin, isLoopbackHost, type ListenAddress, parseAddress } from './address.ts'
import type { Listener } from './listener.ts'
import { StartError } from './start-error.ts'

export interface ChosenAddress extends ListenAddress {
  /** Whether the address is reachable only from this machine. */
  readonly loopbackOnly: boolean
}

export interface AddressChoice {
  /** `HOST:PORT`, or `:PORT` for all interfaces. Port 0 selects a free port. */
  readonly address: string
  readonly keysRequired: boolean
  /** Allows listening on a non-loopback address without API keys. */
  readonly insecure: boolean
}

/** Parses and checks the listen address. Throws `START_ADDRESS_INVALID` or `START_ADDRESS_EXPOSED`. */
export function chooseAddress({ address: text, keysRequired, insecure }: AddressChoice): ChosenAddress {
  const address = readAddress(text)
  const loopbackOnly = address.host !== undefined && isLoopbackHost(address.host)
  if (!loopbackOnly && !keysRequired && !insecure) {
    throw new StartError(
      'START_ADDRESS_EXPOSED',
      `${text} is reachable from other machines, and there are no API keys yet`,
      'Create a key first (joinery keys create), listen on 127.0.0.1, or pass --insecure.',
    )
  }
  return { ...address, loopbackOnly }
}

function readAddress(text: string): ListenAddress {
  const address = parseAddress(text)
  if (address !== undefined) return address
  throw new StartError(
    'START_ADDRESS_INVALID',
    `${JSON.stringify(text)} is not a valid listen address`,
    'Use HOST:PORT or :PORT, such as 127.0.0.1:8080 or :8080; an IPv6 host goes in brackets.',
  )
}

/**
 * Binds and releases the address, so that a CLI command can detect a busy port before it creates a store. Throws
 * `START_ADDRESS_INVALID` or `START_ADDRESS_UNAVAILABLE`.
 */
export async function tryAddress(text: string): Promise<void> {
  const { host = '127.0.0.1', port } = readAddress(text)
  const server = createServer((socket) => socket.destroy())
  await listen(server, { host, port })
  await new Promise((resolve) => server.close(resolve))
}

/** Throws `START_ORIGIN_INVALID` unless a string is an origin in the exact form that browsers send. */
export function checkOrigin(text: string): string {
  const origin = URL.canParse(text) ? new URL(text).origin : undefined
  if (origin !== text) {
    throw new StartError(
      'START_ORIGIN_INVALID',
      `${JSON.stringify(text)} is not a valid origin`,
      'List the origins one by one, such as https://app.example: scheme, host and any non-default port, without a path.',
    )
  }
  return text
}

export interface Bound {
  readonly host: string
  readonly port: number
  /** The URL at which clients on this machine can reach the server. */
  readonly url: string
}

/** Starts listening and returns the bound address. Throws `START_ADDRESS_UNAVAILABLE`. */
export async function listenOn(listener: Listener, address: ChosenAddress, tls: boolean): Promise<Bound> {
  const bound = await listen(listener, address)
  const reachable = isWildcard(bound.address) ? '127.0.0.1' : bound.address
  const url = formatOrigin(tls ? 'https' : 'http', reachable, bound.port)
  return { host: bound.address, port: bound.port, url }
}

/**
 * The length of the TCP accept queue, which the OS may cap. Node's default of 511 overflows when all clients reconnect
 * after a restart, and TCP waits at least a second before retrying a dropped attempt.
 */
const BACKLOG = 4096

async function listen(listener: Server, { host, port }: ListenAddress): Promise<AddressInfo> {
  listener.listen({ port, backlog: BACKLOG, ...(host !== undefined && { host: host.toLowerCase() }) })
  await once(listener, 'listening').catch((cause: NodeJS.ErrnoException) => {
    const taken = cause.code === 'EADDRINUSE'
    throw new StartError(
      'START_ADDRESS_UNAVAILABLE',
      `cannot listen on ${host ?? ''}:${port}: ${taken ? 'the port is already in use' : cause.message}`,
      taken
        ? 'Stop the process that is using the port, or choose another port with --addr.'
        : 'Choose another address with --addr.',
      { cause },
    )
  })
  return listener.address() as AddressInfo
}

function isWildcard(host: string): boolean {
  return host === '::' || host === '0.0.0.0'
}
