/** One-off document requests that bypass the queue. */
import type { JsonObject } from './http/exchange.ts'
import { type DocumentRequestOptions, send } from './http/send.ts'
import { fetchVersion, type VersionsRequest, versionsRequest } from './http/versions.ts'

export {
  deleteDocument,
  downloadDocument,
  type HistoryEntry,
  type HistoryPage,
  type HistoryQuery,
  type IdRange,
  migrateDocument,
  readHistory,
} from './http/documents.ts'
export type { DocumentRequestOptions }

/** Fetches an earlier version of a document, as bytes for `Doc.load`. Throws the same errors as `send`. */
export function readVersion(id: string, version: number, options: DocumentRequestOptions): Promise<Uint8Array> {
  return fetchVersion(id, version, (request) => send(request, options))
}

/** Sends a request for a document's named versions and checkpoints. Throws the same errors as `send`. */
export function requestVersions(
  id: string,
  request: VersionsRequest,
  options: DocumentRequestOptions,
): Promise<JsonObject> {
  return send(versionsRequest(id, request), options)
}
