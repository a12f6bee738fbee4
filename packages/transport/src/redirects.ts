/** Redirect handling for HTTP requests. */

/** Maximum number of redirects. More are treated as a loop. */
const HOPS_MAX = 5

interface Answer {
  readonly status?: number
  readonly headers?: { get(name: string): string | null }
}

/**
 * Sends a write request, which must have `redirect: 'manual'`, and follows only 307 and 308, which preserve the method
 * and body. Other redirects are returned, since `fetch` would follow them with a GET whose response says nothing about
 * the write. Browsers hide the redirect status, so no redirects are followed there.
 */
export async function fetchWrite<I, A extends Answer>(
  fetch: (url: string, init: I) => Promise<A>,
  url: string,
  init: I,
): Promise<A> {
  let at = url
  for (let hops = 0; ; hops += 1) {
    const answer = await fetch(at, init)
    const isKept = answer.status === 307 || answer.status === 308
    const to = isKept ? answer.headers?.get('location') : undefined
    if (!to || hops === HOPS_MAX) return answer
    at = new URL(to, at).href
  }
}

/**
 * Follows redirects for a request with credentials, because `fetch` forwards headers such as `X-API-Key` to any origin.
 * `send` must use `redirect: 'manual'`, and omit the credentials unless `isTrusted`. That holds until a redirect leaves
 * the origin, other than for HTTPS on the same host. As in `fetchWrite`, writes follow only 307 and 308.
 */
export async function followRedirects<A extends Answer>(
  url: string,
  method: string,
  send: (url: string, isTrusted: boolean) => Promise<A>,
): Promise<A> {
  const followed = method === 'GET' ? [301, 302, 303, 307, 308] : [307, 308]
  let at = new URL(url)
  let isTrusted = true
  for (let hops = 0; ; hops += 1) {
    const answer: A = await send(at.href, isTrusted)
    const location = followed.includes(answer.status ?? 0) && answer.headers?.get('location')
    if (!location || !URL.canParse(location, at.href) || hops === HOPS_MAX) return answer
    const to = new URL(location, at)
    isTrusted &&= to.origin === at.origin || to.origin === `https://${at.host}`
    at = to
  }
}
