/** Addresses to listen on, as `HOST:PORT` or `:PORT`. */
import { isIP } from 'node:net'

export interface ListenAddress {
  /** Absent for all interfaces. */
  readonly host?: string
  readonly port: number
}

/** Parses `HOST:PORT`, `[IPV6]:PORT` or `:PORT`. Returns undefined for any other string. */
export function parseAddress(text: string): ListenAddress | undefined {
  const match = /^(?:\[([^\]]+)\]|([^:[\]\s/]*)):(\d{1,5})$/.exec(text)
  const port = Number(match?.[3])
  if (match === null || port > 65_535) return undefined
  const [, bracketed, plain] = match
  if (bracketed !== undefined) return isIP(bracketed) === 6 ? { host: bracketed, port } : undefined
  return plain ? { host: plain, port } : { port }
}

/** Returns whether a host name or IP address is loopback. Does not resolve names, because DNS can change. */
export function isLoopbackHost(host: string): boolean {
  const name = host.toLowerCase().replace(/^\[(.*)\]$/, '$1')
  return name === 'localhost' || name === '::1' || (isIP(name) === 4 && name.startsWith('127.'))
}

export function formatOrigin(scheme: 'http' | 'https', host: string, port: number): string {
  return `${scheme}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}
