/** Reads the current user's stored copy of a document. */
import type { DocumentHead, StoredContent } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import { type DocRecord, documentKey, readRecord, recordName } from '../local/records.ts'
import { usableStorage } from '../local/storage-error.ts'
import { OWN, readStored } from '../local/stored-log.ts'

export interface StoredCopy extends StoredContent {
  readonly head: DocumentHead
  readonly record: DocRecord
}

export async function storedRecord(context: ClientContext, document: string): Promise<DocRecord | undefined> {
  try {
    const text = await (await usableStorage(context))?.store.value(recordName(context.scope, document))
    return text === undefined ? undefined : readRecord(text)
  } catch {
    // Treat an unreadable record as missing. Opening the document reports the failure.
    return undefined
  }
}

export async function storedCopy(context: ClientContext, document: string): Promise<StoredCopy | undefined> {
  const store = (await usableStorage(context))?.store
  const record = await storedRecord(context, document)
  if (store === undefined || record === undefined) return undefined
  try {
    const stored = await readStored(store, documentKey(context.scope, document, record.generation))
    return stored && { ...stored.content, head: stored.head, record }
  } catch {
    // Treat an unreadable copy as missing. Opening the document reports the failure.
    return undefined
  }
}

/** Returns whether the copy has ever been synchronized with the server and is not deleted. */
export function isSynced({ head, snapshot, record, log }: StoredCopy): boolean {
  const hasStored = [record, ...record.former].some(({ stored }) => stored > 0)
  return !head.deleted && (snapshot !== undefined || hasStored || log.some(({ attributes }) => attributes !== OWN))
}
