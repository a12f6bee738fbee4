/** Sends the HTTP requests of a client's features with its credentials. */
import { ClientError, type Fetch, systemFetch } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { hookOf } from '../common/features.ts'
import type { ClientContext } from '../document/context.ts'

/** Calls `send` with the server URL and the current credential. If that is rejected, retries once with a new one. */
export async function withCredentials<A>(
  context: ClientContext,
  send: (options: DocumentRequestOptions) => Promise<A>,
): Promise<A> {
  if (context.named) await context.named
  const { url, tenant, nodeId, host, limits, features, identity, fetch = systemFetch } = context
  const { subject, auth } = identity
  const offline = hookOf(features, 'offline')
  if (offline) throw offline
  // A new client has no key yet.
  if (!identity.key && typeof auth === 'function') identity.key = await auth()
  const attempt = (): Promise<A> =>
    send({
      url,
      tenant,
      nodeId,
      host,
      apiKey: identity.key || undefined,
      fetch: subject ? onlyAs(subject, fetch) : fetch,
      requestTimeoutMs: limits.deleteTimeoutMs,
    })
  try {
    return await attempt()
  } catch (error) {
    // If the key was rejected, retry with a new one: it may have expired since the connection was opened.
    const isRefused = error instanceof ClientError && error.problem?.code === 'UNAUTHENTICATED'
    if (!isRefused || typeof auth !== 'function') throw error
    identity.key = await auth()
    return attempt()
  }
}

/**
 * Wraps `fetch` so that the server refuses requests authenticated as anyone but `subject`; only the server knows who
 * owns a cookie or token. Uses an `Accept` parameter, which any origin may send.
 */
function onlyAs(subject: string, fetch: Fetch): Fetch {
  return (url, init) => {
    const Accept = `${init.headers.Accept ?? '*/*'};by=${encodeURIComponent(subject)}`
    return fetch(url, { ...init, headers: { ...init.headers, Accept } })
  }
}
