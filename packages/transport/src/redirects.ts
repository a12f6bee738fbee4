/** Redirect handling for HTTP requests. */

/** Maximum number of redirects. More are treated as a loop. */
const HOPS_MAX = 5

interface Answer {
  readonly status?: number
  readonly headers?: { get(name: string): string | null }
}

interface Init {
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
}

/**
 * Sends a request and follows safe redirects; any other redirect is returned. Writes follow only 307 and 308, since
 * the others lead to a GET whose response says nothing about the write. Credentials stay within their origin, except
 * for an upgrade to HTTPS. Browsers hide redirects: there, writes follow none, and reads are left to `fetch` and CORS.
 */
export async function fetchWrite<I, A extends Answer>(
  fetch: (url: string, init: I) => Promise<A>,
  url: string,
  init: I,
  hasCredentials: unknown = (init as Init).headers?.['X-API-Key'],
): Promise<A> {
  for (let hops = 0; ; hops += 1) {
    const answer = await fetch(url, { ...init, redirect: 'manual' })
    const status = answer.status as number
    if ((init as Init).method === 'GET' && status === 0) return fetch(url, init)
    const isKept = (init as Init).method === 'GET' ? status >= 300 && status < 400 : status === 307 || status === 308
    const to = isKept && answer.headers?.get('location')
    if (!to || hops === HOPS_MAX) return answer
    const { origin, host } = new URL(url)
    url = new URL(to, url).href
    if (hasCredentials && ![origin, `https://${host}`].includes(new URL(url).origin)) return answer
  }
}
