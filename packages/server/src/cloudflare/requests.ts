/** Classifies requests, and adapts them to what the HTTP application expects. */

/** Returns the request as `joinery serve` would receive it, so that idempotency keys stay valid after a move. */
export function asServed(request: Request, path: string): Request {
  const { origin, search } = new URL(request.url)
  return new Request(origin + path + search, request)
}

/** Workers replace invalid UTF-8 with U+FFFD. It is made invalid again, or different ids would become equal. */
const asBytes = (value: string): string => (value.includes('\ufffd') ? '\xff' : Buffer.from(value).toString('latin1'))

/** Undoes the UTF-8 decoding that Workers apply to headers. `X-Tenant-ID` defaults to the tenant of the URL. */
export function rawHeaders({ headers }: Request, tenant: string): (name: string) => string | undefined {
  return (name) => {
    const value = headers.get(name) ?? (name === 'X-Tenant-ID' ? tenant : undefined)
    return value && asBytes(value)
  }
}

/** What is requested periodically: health checks, and the identity checks of clients with encryption. */
const POLLED = /^\/sync\/[^/]+\/(healthz$|readyz$|v1\/identities\/)/
/** Clients poll for a file that is yet to be uploaded, and for the document that an upload needs. */
const FILE = /\/v1\/docs\/[^/]+\/files\//

/** Whether a request should keep the object awake for `idleMs`. Sockets report their own activity. */
export function isUse({ method, url }: Request, { status }: Response): boolean {
  if (method === 'OPTIONS' || [101, 401, 403].includes(status)) return false
  const { pathname } = new URL(url)
  if (status >= 400 && FILE.test(pathname)) return false
  return !(['GET', 'HEAD'].includes(method) && POLLED.test(pathname))
}
