/**
 * Delays uploading a file, and reporting it as saved, until its locally edited document has reached the server. A file
 * uploaded earlier would belong to whoever creates the document, and be deleted if nothing references it.
 */

import type { ClientError } from '@joinery/http-client/common'
import { readPart } from '@joinery/http-client/file-requests'
import type { ClientParts } from '../client/parts.ts'
import { isWaiting } from '../outbox/outbox.ts'
import { storedEntry } from '../outbox/stored-entry.ts'
import { openDocument } from './origin.ts'
import type { KeptFile } from './storage.ts'
import { refusalOf, type Transfer } from './transfer.ts'

/**
 * Returns the server's error if the file's document does not exist yet but local edits will create it. Throws that
 * error if the document will never arrive: the edits were refused, or there are none and `needsDocument` is set.
 */
export async function missingDocument(
  parts: ClientParts,
  transfer: Transfer,
  file: KeptFile,
): Promise<ClientError | undefined> {
  const needsDocument = file.upload?.needsDocument === true
  const open = openDocument(parts, file.document)
  const isSettled = open?.status.pending === 0 && open.refused.list.length === 0
  if (isSettled && !needsDocument) return undefined
  const reason = await askServer(transfer, file)
  if (reason === undefined) return undefined
  if (open === undefined || isSettled) {
    const edits = open ? undefined : await storedEntry(parts, file.document)
    if (isWaiting(edits)) return reason
    if (edits || needsDocument) throw reason
    return undefined
  }
  if (open.status.connection === 'refused' || (open.status.pending === 0 && open.refused.list.length > 0)) throw reason
  return reason
}

/** Returns the server's error if the file's document is unknown to the server or was deleted. */
async function askServer(transfer: Transfer, file: KeptFile): Promise<ClientError | undefined> {
  const refusal = await readRefusal(transfer, file)
  const code = refusal?.problem?.code
  return code === 'NOT_FOUND' || code === 'GONE' ? refusal : undefined
}

/** Requests the first byte of a file. Returns the error if the server refuses, otherwise undefined. */
export async function readRefusal(transfer: Transfer, { document, file }: KeptFile): Promise<ClientError | undefined> {
  const range = { from: 0, to: Math.min(1, file.size) }
  try {
    await transfer.request(0, (options) => readPart({ ...file, document }, range, options))
    return undefined
  } catch (error) {
    const refusal = refusalOf(error)
    if (refusal === undefined) throw error
    return refusal
  }
}
