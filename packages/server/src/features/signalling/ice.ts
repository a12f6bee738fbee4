/** Tells pages which STUN and TURN servers to use. */
import { createHmac } from 'node:crypto'
import type { IceServer } from '@joinery/sync/internal'
import { signallingLimits } from './limits.ts'

/** How the server helps pages to connect to each other. */
export interface WebRtcOptions {
  /** URLs such as `stun:HOST:3478` and `turn:HOST:3478`. Without any, pages connect only within a local network. */
  readonly iceServers?: readonly string[] | undefined
  /** The secret from which expiring TURN passwords are derived: `static-auth-secret` in coturn. At least 32 bytes. */
  readonly turnSecret?: string | undefined
  /**
   * Gets servers for one device from a service that issues credentials, such as Cloudflare's. They must be valid
   * for `ttlSeconds`. If it fails or takes over 5 s, pages do without until a retry succeeds.
   */
  readonly issueIceServers?:
    | ((request: { readonly ttlSeconds: number }) => Promise<readonly IssuedIceServer[]>)
    | undefined
}

/** A STUN or TURN server, as in the configuration of an `RTCPeerConnection`. */
export interface IssuedIceServer {
  /** One or more URLs. */
  readonly urls: string | readonly string[]
  /** The user name for a TURN server. */
  readonly username?: string | undefined
  /** The password for a TURN server. */
  readonly credential?: string | undefined
}

const ICE_URL = /^(stun|turn)s?:(?:\[[\da-fA-F:.]+\]|[\w.-]+)(?::([1-9]\d*))?(\?transport=(?:udp|tcp))?$/
const PORT_MAX = 65_535
/** Every page gets a password, against which it could guess a shorter secret. */
const SECRET_BYTES_MIN = 32

const isTurn = (url: string): boolean => url.startsWith('turn')

function isIceUrl(url: string): boolean {
  const [, scheme, port = 0, transport] = ICE_URL.exec(url) ?? []
  return Number(port) <= PORT_MAX && (scheme === 'turn' || (scheme === 'stun' && transport === undefined))
}

/** Describes what is wrong with the options, if anything. Quotes no URL, because it might contain a password. */
export function webRtcProblem({ iceServers = [], turnSecret, issueIceServers }: WebRtcOptions): string | undefined {
  if (!['undefined', 'function'].includes(typeof issueIceServers)) return '`issueIceServers` must be a function'
  if (!Array.isArray(iceServers)) return 'the ICE servers must be an array of URLs'
  const invalid = iceServers.findIndex((url) => !isIceUrl(url))
  if (invalid >= 0) return `ICE server ${invalid + 1} must be a URL such as stun:HOST:PORT or turn:HOST:PORT`
  if (turnSecret === undefined) return iceServers.some(isTurn) ? 'a TURN server requires a TURN secret' : undefined
  if (!iceServers.some(isTurn)) return 'a TURN secret requires a TURN server'
  const isLong = typeof turnSecret === 'string' && Buffer.byteLength(turnSecret.trim()) >= SECRET_BYTES_MIN
  return isLong ? undefined : `the TURN secret must be a string of at least ${SECRET_BYTES_MIN} bytes`
}

/** Returns one server per URL. Throws for one that would make browsers reject the whole configuration. */
export function checkedIceServers(issued: readonly IssuedIceServer[]): IceServer[] {
  const invalid = new TypeError('expected an array of ICE servers, each with `urls`, and with credentials for TURN')
  if (!Array.isArray(issued as unknown)) throw invalid
  return issued.flatMap(({ urls, username, credential }) =>
    [urls].flat().map((url) => {
      if (typeof url !== 'string' || !isIceUrl(url)) throw invalid
      if (!isTurn(url)) return { urls: url }
      if (typeof username !== 'string' || typeof credential !== 'string') throw invalid
      return { urls: url, username, credential }
    }),
  )
}

/** Passwords follow the TURN REST API: the user name begins with its expiry, and the password is its HMAC. */
export function iceServersFor(page: string, options: WebRtcOptions, nowMs: number): IceServer[] {
  const { iceServers = [], turnSecret = '' } = options
  const username = `${Math.floor((nowMs + signallingLimits.turnPasswordMs) / 1000)}:${page}`
  const password = (): string => createHmac('sha1', turnSecret.trim()).update(username).digest('base64')
  return iceServers.map((urls) => (isTurn(urls) ? { urls, username, credential: password() } : { urls }))
}
