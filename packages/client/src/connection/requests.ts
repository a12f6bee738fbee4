/** The client's HTTP requests. Loaded on demand in browsers. */

import {
  type DocumentRequestOptions,
  deleteDocument,
  migrateDocument,
  readHistory,
} from '@joinery/http-client/document-requests'
import { ClientError } from '@joinery/http-client/internal/errors'
import { systemFetch } from '@joinery/http-client/internal/host'
import { send as sendRequest } from '@joinery/http-client/internal/send'
import type { ClientContext } from '../client/context.ts'
import type { ClientOptions } from '../client/types.ts'
import type { Connections } from './connections.ts'
import { onlyAs } from './only-as.ts'

export { deleteDocument, migrateDocument, readHistory, sendRequest }

interface Sender {
  readonly options: ClientOptions
  readonly context: ClientContext
  readonly connections: Connections
  /** The user who was signed in when the request was made. */
  readonly subject: string | undefined
}

/** Calls `send` with the server URL and the current credential. If that is rejected, retries once with a new one. */
export async function request<A>(
  send: (options: DocumentRequestOptions) => Promise<A>,
  { options, context, connections, subject }: Sender,
): Promise<A> {
  const { url, tenant, nodeId, fetch = systemFetch } = options
  const attempt = (): Promise<A> =>
    send({
      url,
      tenant,
      nodeId,
      apiKey: connections.key === '' ? undefined : connections.key,
      fetch: subject ? onlyAs(subject, fetch) : fetch,
      host: context.host,
      requestTimeoutMs: context.limits.deleteTimeoutMs,
    })
  try {
    return await attempt()
  } catch (error) {
    // If the key was rejected, retry with a new one: it may have expired since the connection was opened.
    const isRefused = error instanceof ClientError && error.problem?.code === 'UNAUTHENTICATED'
    const { auth } = connections
    if (!isRefused || typeof auth !== 'function') throw error
    connections.key = await auth()
    return attempt()
  }
}
