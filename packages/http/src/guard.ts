/** Protects against cross-site attacks: DNS rebinding, unlisted origins, and content sniffing. */
import type { MiddlewareHandler } from 'hono'
import { isLoopbackHost } from './address.ts'
import type { HttpEnv } from './context.ts'
import { HttpError } from './errors.ts'
import type { HttpLimits } from './limits.ts'

/** Rejects a request with more than `headersMax` headers, because the excess ones were not read. */
export function headersGuard({ headersMax }: Pick<HttpLimits, 'headersMax'>): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const count = (c.env?.incoming?.rawHeaders.length ?? 0) / 2
    if (count > headersMax) {
      throw new HttpError('HEADERS_TOO_LARGE', `a request may have at most ${headersMax} headers`)
    }
    await next()
  }
}

/**
 * Prevents DNS rebinding. Without API keys, any local process has access, and so does a web page whose domain resolves
 * to 127.0.0.1. Such requests carry that domain in `Host`, so only loopback names are accepted, on any port to allow
 * tunnels. The check is skipped once keys are required, because such pages have no key.
 *
 * @param isOpen whether requests are currently accepted without a key.
 */
export function hostGuard(isOpen: () => boolean): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    if (isOpen()) {
      // Also check the URL: if the request line contains an absolute URL, its host overrides the `Host` header.
      for (const host of [c.req.header('host'), new URL(c.req.url).host]) {
        if (host !== undefined && !isLoopbackHost(host.replace(/:\d*$/, ''))) {
          throw new HttpError('HOST_UNKNOWN', `the host ${JSON.stringify(host)} is not a loopback name or address`)
        }
      }
    }
    await next()
  }
}

export interface Connecting {
  readonly origin: string | undefined
  readonly host: string
  /** `X-Forwarded-Host`: the original host, if a proxy replaced it. Cross-site pages cannot send this header. */
  readonly forwardedHost?: string | undefined
  readonly allowOrigins: readonly string[]
}

/**
 * Returns whether a page may open a session or write: its origin must be the server's own or in `allowOrigins`.
 * Browsers always send `Origin` with such requests, and pages cannot change it. Other clients may omit it. The scheme
 * of the server's own origin is ignored, because it may differ behind a proxy.
 */
export function mayConnect({ origin, host, forwardedHost, allowOrigins }: Connecting): boolean {
  if (origin === undefined || allowOrigins.includes(origin)) return true
  return URL.canParse(origin) && [host, forwardedHost].includes(new URL(origin).host)
}

/** Maximum length of an origin quoted in an error, which must fit in the 512 bytes of a `goodbye` message. */
const SHOWN_MAX = 200

/**
 * Returns the error message for a rejected origin. Pages without an origin send `null`, which cannot be allowed.
 *
 * @param isEmbedded whether the server is embedded in an application, and so has no command line
 */
export function originRefusal(origin = '', isEmbedded = false): string {
  if (origin === 'null') return 'pages without an origin, such as local files, are refused: serve the page over HTTP'
  const list = isEmbedded ? 'list it in the option allowOrigins:' : 'start the server with --allow-origin'
  return `pages of this origin have no access: ${list} ${origin.slice(0, SHOWN_MAX)}`
}

/**
 * Rejects writes from unlisted origins while no API keys are required, or when cookies are used instead. Browsers send
 * a bodyless POST to any site without a preflight and only hide the response, so any web page could write.
 *
 * @param isOpen whether requests are currently accepted without a key.
 */
export function writeGuard(
  isOpen: () => boolean,
  { allowOrigins, mountPath }: { readonly allowOrigins: readonly string[]; readonly mountPath?: string | undefined },
): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const isRead = c.req.method === 'GET' || c.req.method === 'HEAD'
    const from = {
      origin: c.req.header('origin'),
      host: c.req.header('host') ?? '',
      forwardedHost: c.req.header('x-forwarded-host'),
      allowOrigins,
    }
    if (!isRead && isOpen() && !mayConnect(from)) {
      throw new HttpError('ORIGIN_FORBIDDEN', originRefusal(from.origin, mountPath !== undefined))
    }
    await next()
  }
}

const EXPOSED = 'X-Request-ID, Retry-After, Location, ETag, RateLimit, RateLimit-Policy'
const HEADERS = ['Content-Type', 'X-API-Key', 'X-Request-ID', 'If-Match', 'If-None-Match', 'Last-Event-ID']
const PREFLIGHT_SECONDS = '600'

export interface CrossOriginOptions {
  /** The origins that may make cross-origin requests, such as `https://app.example`. */
  readonly allowOrigins: readonly string[]
  /** Additional request headers that CORS allows. */
  readonly headers: readonly string[]
  /** Additional response headers that pages may read. */
  readonly exposed?: readonly string[]
  /** Whether the routes at a path check the origin themselves. If so, any page may read their error response. */
  readonly explainsOrigin?: (path: string) => boolean
  /** Whether clients authenticate with cookies instead of a key. If so, writes need an origin check against CSRF. */
  readonly cookies?: boolean
}

/** Creates CORS middleware that allows only the listed origins. */
export function crossOrigin({
  allowOrigins,
  headers,
  exposed = [],
  explainsOrigin,
  cookies = false,
}: CrossOriginOptions): MiddlewareHandler<HttpEnv> {
  const allowed = new Set(allowOrigins)
  const exposedHeaders = [EXPOSED, ...exposed].join(', ')
  const allowedHeaders = [...HEADERS, ...headers].join(', ')
  return async (c, next) => {
    const origin = c.req.header('origin')
    const explains = explainsOrigin?.(c.req.path) ?? false
    const granted = origin !== undefined && (explains || allowed.has(origin))
    if (granted) {
      c.header('Access-Control-Allow-Origin', origin)
      c.header('Access-Control-Expose-Headers', exposedHeaders)
      if (cookies && allowed.has(origin)) c.header('Access-Control-Allow-Credentials', 'true')
    }
    if (explains || allowed.size > 0) c.header('Vary', 'Origin', { append: true })
    if (c.req.method === 'OPTIONS' && c.req.header('access-control-request-method') !== undefined) {
      if (granted) {
        c.header('Access-Control-Allow-Methods', 'GET, PUT, POST, DELETE')
        c.header('Access-Control-Allow-Headers', allowedHeaders)
        c.header('Access-Control-Max-Age', PREFLIGHT_SECONDS)
      }
      return c.body(null, 204)
    }
    return await next()
  }
}

export function securityHeaders({ tls }: { readonly tls: boolean }): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    c.header('X-Content-Type-Options', 'nosniff')
    c.header('X-Frame-Options', 'DENY')
    c.header('Referrer-Policy', 'no-referrer')
    c.header('Content-Security-Policy', "default-src 'none'; frame-ancestors 'none'")
    c.header('Cross-Origin-Resource-Policy', 'same-origin')
    c.header('Cache-Control', 'no-store')
    if (tls) c.header('Strict-Transport-Security', 'max-age=15552000')
    await next()
  }
}
