/**
 * Interprets `sslmode` and related parameters as libpq does (https://www.postgresql.org/docs/current/libpq-ssl.html).
 * The `pg` driver gives the same parameters different meanings. Unlike libpq, the default mode is `verify-full` for
 * every host that is reached over a network.
 */
import { existsSync, readFileSync } from 'node:fs'
import { BlockList, isIPv6 } from 'node:net'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { ConnectionOptions } from 'node:tls'
import { StoreError } from '@joinery/sync'
import { splitQuery, type Variables } from './hosts.ts'

/** The TLS options of a connection, or `false` for no TLS. */
export type Encryption = false | ConnectionOptions

const modes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const
type Mode = (typeof modes)[number]

/** URL parameters that are handled here instead of by the driver. */
const parameters = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey', 'sslpassword', 'ssl', 'uselibpqcompat'] as const

const loopback = new BlockList()
loopback.addSubnet('127.0.0.0', 8)
loopback.addAddress('::1', 'ipv6')

const isLoopback = (host: string): boolean =>
  host.toLowerCase() === 'localhost' || loopback.check(host, isIPv6(host) ? 'ipv6' : 'ipv4')

/** Returns a URL without its TLS parameters. */
export function withoutTls(url: string): string {
  const [start, query] = splitQuery(url)
  for (const name of parameters) query.delete(name)
  return query.size === 0 ? start : `${start}?${query}`
}

/** Returns the TLS settings to try, in order, for one host of a URL. Defaults come from libpq's variables and files. */
export function encryptionsFor(
  { url, host }: { readonly url: string; readonly host: string },
  variables: Variables,
  home: string = homedir(),
): Encryption[] {
  // Unix domain sockets cannot be intercepted, and PostgreSQL does not use TLS on them.
  if (host.startsWith('/')) return [false]
  const given: Variables = Object.fromEntries(splitQuery(url)[1])
  const named = given.sslmode ?? ofDriver(given.ssl) ?? (variables.PGSSLMODE || undefined)
  // `no-verify` is specific to the `pg` driver.
  if (named === 'no-verify') return [{ rejectUnauthorized: false, ...identity(given, variables, home) }]
  const root = given.sslrootcert || variables.PGSSLROOTCERT || existing(home, 'root.crt')
  const mode = named ?? (root !== 'system' && isLoopback(host) ? 'prefer' : 'verify-full')
  if (!isMode(mode)) throw new StoreError('STORE_ARGUMENT', `sslmode must be one of ${modes.join(', ')}`)
  if (mode === 'disable') return [false]
  if (root === 'system' && mode !== 'verify-full') {
    throw new StoreError('STORE_ARGUMENT', 'sslrootcert=system requires sslmode=verify-full')
  }
  const encrypted = { ...verification(mode, root), ...identity(given, variables, home) }
  if (mode === 'allow') return [false, encrypted]
  return mode === 'prefer' ? [encrypted, false] : [encrypted]
}

const isMode = (text: string): text is Mode => (modes as readonly string[]).includes(text)

/** Maps the driver-specific `ssl` parameter to an `sslmode`. Enabling it implies full verification by default. */
function ofDriver(ssl: string | undefined): string | undefined {
  if (ssl === undefined || ssl === 'no-verify') return ssl
  return ssl === '0' || ssl === 'false' ? 'disable' : 'verify-full'
}

function verification(mode: Mode, root: string | undefined): ConnectionOptions {
  if (root === undefined || root === 'system') {
    // Anyone can get a certificate from a public CA, so without a custom root `verify-ca` checks the host name too.
    return mode.startsWith('verify') ? {} : { rejectUnauthorized: false }
  }
  const ca = read('sslrootcert', root)
  return mode === 'verify-full' ? { ca } : { ca, checkServerIdentity: () => undefined }
}

/** Returns the client certificate and key for mutual TLS, if configured. */
function identity(given: Variables, variables: Variables, home: string): ConnectionOptions {
  const cert = given.sslcert || variables.PGSSLCERT || existing(home, 'postgresql.crt')
  const key = given.sslkey || variables.PGSSLKEY || existing(home, 'postgresql.key')
  if (cert === undefined || key === undefined) return {}
  const passphrase = given.sslpassword
  return { cert: read('sslcert', cert), key: read('sslkey', key), ...(passphrase !== undefined && { passphrase }) }
}

function existing(home: string, name: string): string | undefined {
  const path = join(home, '.postgresql', name)
  return existsSync(path) ? path : undefined
}

function read(parameter: string, path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (cause) {
    throw new StoreError('STORE_ARGUMENT', `the ${parameter} file cannot be read: ${path}`, { cause })
  }
}
