/** Classifies requests, and adapts them to what the HTTP application expects. */

/** Headers with ids. Workers decode them as UTF-8, while the application expects one character per byte. */
const ID_HEADERS = ['X-Tenant-ID', 'X-Node-ID', 'Idempotency-Key']

/** Workers replace invalid UTF-8 with U+FFFD. It is made invalid again, or different ids would become equal. */
const asBytes = (value: string): string => (value.includes('\ufffd') ? '\xff' : Buffer.from(value).toString('latin1'))

/** Returns the request as `joinery serve` would receive it, so that idempotency keys stay valid after a move. */
export function asServed(request: Request, tenant: string, path: string): Request {
  const { origin, search } = new URL(request.url)
  const served = new Request(origin + path + search, request)
  const { headers } = served
  if (!headers.has('X-Tenant-ID')) headers.set('X-Tenant-ID', tenant)
  for (const name of ID_HEADERS) {
    const value = headers.get(name)
    if (value !== null) headers.set(name, asBytes(value))
  }
  return served
}

/** What is requested periodically: health checks, and the identity checks of clients with encryption. */
const POLLED = /^\/sync\/[^/]+\/(healthz$|readyz$|v1\/identities\/)/

/** Whether a request should keep the object awake for `idleMs`. Sockets report their own activity. */
export function isUse({ method, url }: Request, { status }: Response): boolean {
  if (method === 'OPTIONS' || [101, 401, 403].includes(status)) return false
  return !(['GET', 'HEAD'].includes(method) && POLLED.test(new URL(url).pathname))
}
