/** Redirect handling for HTTP requests. */

/** Maximum number of redirects. More are treated as a loop. */
const HOPS_MAX = 5

interface Answer {
  readonly status?: number
  readonly headers?: { get(name: string): string | null }
}

/**
 * Follows redirects for a request with credentials, because `fetch` forwards headers such as `X-API-Key` to any origin.
 * `send` must use `redirect: 'manual'`, and omit the credentials unless `isTrusted`. That holds until a redirect leaves
 * the origin, other than for HTTPS on the same host.
 *
 * Writes follow only 307 and 308, which preserve the method and the body: the response to a GET would say nothing about
 * the write. Browsers hide the target of a redirect, so none is followed there.
 */
export async function followRedirects<A extends Answer>(
  url: string,
  method: string,
  send: (url: string, isTrusted: boolean) => Promise<A>,
): Promise<A> {
  const followed = method === 'GET' ? [301, 302, 303, 307, 308] : [307, 308]
  let at = url
  let isTrusted = true
  for (let hops = 0; ; hops += 1) {
    const answer: A = await send(at, isTrusted)
    const location = followed.includes(answer.status ?? 0) && answer.headers?.get('location')
    if (!location || !URL.canParse(location, at) || hops === HOPS_MAX) return answer
    const [from, to] = [new URL(at), new URL(location, at)]
    isTrusted &&= to.origin === from.origin || to.origin === `https://${from.host}`
    at = to.href
  }
}

/**
 * Sends a request of a client, and returns a redirect to another origin instead of following it. Leaving out a header
 * would not do: the body may hold a credential too, and the application's `fetch` may add one.
 */
export function fetchWithinOrigin<Init extends { readonly method: string }, A extends Answer>(
  fetch: (url: string, init: Init) => Promise<A>,
  url: string,
  init: NoInfer<Init>,
): Promise<A> {
  let last: Promise<A>
  return followRedirects(url, init.method, (to, isTrusted) => {
    if (isTrusted) last = fetch(to, { ...init, redirect: 'manual' })
    return last
  })
}
