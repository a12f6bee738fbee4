/** Redirect handling for HTTP write requests. */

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
