/** One-off document requests that bypass the queue. */
import { toBase64 } from '@joinery/core/base64'
import { sendMigration } from './http/documents.ts'
import type { JsonObject } from './http/exchange.ts'
import { type DocumentRequestOptions, send } from './http/send.ts'
import { fetchVersion, type VersionsRequest, versionsRequest } from './http/versions.ts'

export {
  deleteDocument,
  type HistoryEntry,
  type HistoryPage,
  type HistoryQuery,
  type IdRange,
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

/** Submits a migration. Also succeeds if the server already has it. Throws the same errors as `send`. */
export async function migrateDocument(id: string, change: Uint8Array, options: DocumentRequestOptions): Promise<void> {
  await sendMigration(id, toBase64(change), options)
}
