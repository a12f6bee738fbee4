import { checkNames, systemFetch, systemHost } from '@joinery/http-client/common'
import type { ClientOptions } from '../connection/client-options.ts'
import { readSnapshot } from '../requests/stored-document.ts'

/** A document's content at one moment. It is plain JSON, so a server can pass it to a page. */
export interface PreloadedDocument {
  /** The document's id. */
  readonly id: string
  /** The encoded document in base64. Absent if the document does not exist or was not read. */
  readonly snapshot?: string
}

/** Options of `preloadDocument`. */
export interface PreloadOptions extends Pick<ClientOptions, 'tenant' | 'fetch'> {
  /** The server's address, without `/v1`. */
  readonly url: string
  /** The visitor's token or key. The page receives the whole document, so do not use a key that may read more. */
  readonly auth?: string | undefined
  /** Required with a key that is limited to one node. Default: `preload`. */
  readonly nodeId?: string
  /** How long to wait for the server. Default: 3,000. */
  readonly timeoutMs?: number
}

/** Reads a document with one HTTP request and no client. Rejects with `CLIENT_OFFLINE` or `CLIENT_REFUSED`. */
export async function preloadDocument(id: string, options: PreloadOptions): Promise<PreloadedDocument> {
  const { url, tenant, nodeId = 'preload', auth, fetch = systemFetch, timeoutMs = 3_000 } = options
  checkNames({ url, tenant, nodeId })
  const request = { url, tenant, nodeId, apiKey: auth, fetch, host: systemHost, requestTimeoutMs: timeoutMs }
  const snapshot = await readSnapshot(id, request)
  return { id, ...(snapshot !== undefined && { snapshot }) }
}
