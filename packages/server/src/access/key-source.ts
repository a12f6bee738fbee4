/** Reads the public keys of an issuer from a URL or a file, in the formats in which sign-in services publish them. */
import { createPublicKey } from 'node:crypto'
import { decodeText } from '@joinery/core/internal'
import { isLoopbackHost } from '@joinery/http'
import { parseRetryAfter } from '@joinery/sync/internal'
import type { JWK } from 'jose'

const FETCH_MS_MAX = 5_000
/** A generous limit: a typical key set has a few keys of about a kilobyte each. */
const KEY_SET_BYTES_MAX = 1_048_576
/** Required by RFC 7518. */
const RSA_BITS_MIN = 2_048

export interface PublishedKeys {
  readonly keys: JWK[]
  /** Malformed or weak signing keys. They are omitted from `keys`, so that the remaining keys still work. */
  readonly unusable: readonly UnusableKey[]
  /** The issuer that the discovery document names, if the keys were found through one. */
  readonly issuer?: string | undefined
  /** The issuer's clock, from the `Date` header of its response. */
  readonly dateMs?: number | undefined
}

interface UnusableKey {
  readonly kid: string | undefined
  readonly reason: string
}

/** The URL or file has no usable keys. Unlike an outage, this requires a configuration change. */
export class WrongKeySet extends Error {
  override readonly name = 'WrongKeySet'
}

/** The key set has no key that can verify a signature, which means that any earlier keys were withdrawn. */
export class NoSigningKeys extends WrongKeySet {}

/** The key set has no keys at all. */
export class EmptyKeySet extends NoSigningKeys {}

/** The service cannot be reached, or is overloaded. */
export class KeySetUnavailable extends Error {
  override readonly name = 'KeySetUnavailable'
  /** The delay that the service requested with `Retry-After`. */
  readonly retryAfterMs: number

  constructor(url: string, reason: string, retryAfterMs = 0) {
    super(`${shown(url)} is not available: ${reason}`)
    this.retryAfterMs = retryAfterMs
  }
}

interface Fetched {
  readonly text: string
  readonly dateMs?: number | undefined
}

export function isUrl(place: string): boolean {
  return /^https?:\/\//i.test(place)
}

/** Whether a place is reached over the network without TLS. */
export function isExposed(place: string): boolean {
  if (!URL.canParse(place)) return false
  const { protocol, hostname } = new URL(place)
  return protocol === 'http:' && !isLoopbackHost(hostname)
}

/** Reads keys from a URL or file. Throws `WrongKeySet` or `KeySetUnavailable`, whose messages are safe to log. */
export async function readKeys(place: string, closed?: AbortSignal): Promise<PublishedKeys> {
  const { text, dateMs } = isUrl(place) ? await fetchText(place, closed) : await fileText(place)
  const document = parseObject(text, place)
  const { jwks_uri: keysUrl, issuer } = document
  if (typeof keysUrl !== 'string' || 'keys' in document) return { ...keysOf(document, place), dateMs }
  // A discovery document must not be able to name a file, or to switch TLS off.
  const scheme = /^https:/i.test(place) ? /^https:\/\//i : /^https?:\/\//i
  if (!scheme.test(keysUrl) || isExposed(keysUrl)) throw wrong(place, 'has a "jwks_uri" that is not an https URL')
  const found = await fetchText(keysUrl, closed)
  const keys = keysOf(parseObject(found.text, keysUrl), keysUrl)
  return { ...keys, dateMs: found.dateMs, issuer: typeof issuer === 'string' ? issuer : undefined }
}

async function fileText(path: string): Promise<Fetched> {
  try {
    // Not imported, because Workers load this module and read keys only from URLs.
    const bytes = await process.getBuiltinModule('node:fs/promises').readFile(path)
    return { text: decodeText(bytes) }
  } catch (error) {
    throw new WrongKeySet((error as Error).message, { cause: error })
  }
}

async function fetchText(url: string, closed: AbortSignal | undefined): Promise<Fetched> {
  if (!URL.canParse(url)) throw new WrongKeySet('the address of the key set is not a valid URL')
  const { username, password } = new URL(url)
  if (username !== '' || password !== '') throw wrong(url, 'must not contain a user name or password')
  closed?.throwIfAborted()
  const timeout = AbortSignal.timeout(FETCH_MS_MAX)
  const signal = closed === undefined ? timeout : AbortSignal.any([timeout, closed])
  try {
    const response = await fetch(url, { redirect: 'manual', signal })
    if (response.status !== 200) {
      await response.body?.cancel()
      throw statusError(url, response)
    }
    const dateMs = Date.parse(response.headers.get('date') ?? '')
    return { text: await bodyOf(url, response), dateMs: Number.isNaN(dateMs) ? undefined : dateMs }
  } catch (error) {
    if (error instanceof WrongKeySet || error instanceof KeySetUnavailable) throw error
    // `fetch` says only "fetch failed". Its cause names the refused connection, unknown host or bad certificate.
    const { message, code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException
    throw new KeySetUnavailable(url, message || `${code}`)
  }
}

function statusError(url: string, { status, headers }: Response): Error {
  if (status >= 500 || status === 408 || status === 429) {
    const retryAfterMs = parseRetryAfter(headers.get('retry-after'), Date.now())
    return new KeySetUnavailable(url, `it responded with status ${status}`, retryAfterMs)
  }
  const location = headers.get('location')
  if (location === null || !URL.canParse(location, url)) return wrong(url, `responded with status ${status}`)
  return wrong(url, `redirects to ${shown(new URL(location, url).href)}, and redirects are not followed`)
}

async function bodyOf(url: string, { body }: Response): Promise<string> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body ?? []) {
    bytes += chunk.length
    if (bytes > KEY_SET_BYTES_MAX) throw wrong(url, `exceeds the limit of ${KEY_SET_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return new TextDecoder().decode(Buffer.concat(chunks))
}

function parseObject(text: string, place: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(text) }
  } catch {
    // Omit the parser's message: it quotes the input, which could be a secret if the wrong file was given.
    throw wrong(place, 'is not valid JSON')
  }
}

function keysOf(document: Readonly<Record<string, unknown>>, place: string): PublishedKeys {
  const all: JWK[] = Array.isArray(document.keys) ? document.keys : certificateKeys(document, place)
  if (all.length === 0) throw new EmptyKeySet(`${shown(place)} has no public signing keys`)
  const keys: JWK[] = []
  const unusable: UnusableKey[] = []
  for (const key of all.filter(isPublicSigningKey)) {
    const reason = flawOf(key)
    if (reason === undefined) keys.push(key)
    else unusable.push({ kid: key.kid, reason })
  }
  if (keys.length > 0) return { keys, unusable }
  const cause = unusable[0]?.reason ?? 'if the service signs with a shared secret, configure that secret instead'
  throw new NoSigningKeys(`${shown(place)} has no public signing keys: ${cause}`)
}

/** Converts a map of X.509 certificates by key id, as Firebase publishes it, to JSON Web Keys. */
function certificateKeys(document: Readonly<Record<string, unknown>>, place: string): JWK[] {
  const entries = Object.entries(document)
  const isCertificate = (value: unknown) => typeof value === 'string' && value.startsWith('-----BEGIN CERTIFICATE')
  const problem = 'is neither a JSON Web Key Set nor a discovery document'
  // An empty object may be a certificate map whose last certificate was removed.
  if (entries.length === 0) throw new EmptyKeySet(`${shown(place)} ${problem}`)
  if (!entries.every(([, value]) => isCertificate(value))) throw wrong(place, problem)
  return entries.map(([kid, pem]) => {
    try {
      return { ...(createPublicKey(pem as string).export({ format: 'jwk' }) as JWK), kid }
    } catch (error) {
      throw wrong(place, `has a certificate that cannot be read: ${(error as Error).message}`)
    }
  })
}

/** Whether a key is meant to verify signatures. Key sets also contain keys for encryption. */
function isPublicSigningKey(key: JWK | null): boolean {
  const { kty = '', use = 'sig', d } = key ?? {}
  return ['RSA', 'EC', 'OKP'].includes(kty) && use === 'sig' && d === undefined
}

function flawOf(key: JWK): string | undefined {
  try {
    const bits = createPublicKey({ key: { ...key }, format: 'jwk' }).asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN
    return bits < RSA_BITS_MIN ? `an RSA key must have at least ${RSA_BITS_MIN} bits, got ${bits} bits` : undefined
  } catch (error) {
    return `a key is malformed: ${(error as Error).message}`
  }
}

function wrong(place: string, problem: string): WrongKeySet {
  return new WrongKeySet(`${shown(place)} ${problem}`)
}

/** Formats a path or URL for logging, without the URL parts that may contain secrets. */
function shown(place: string): string {
  if (!isUrl(place)) return place
  const { origin, pathname } = new URL(place)
  return origin + pathname
}
