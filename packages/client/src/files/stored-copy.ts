/** What the client's storage has of a document, for the person who uses the device. */
import type { DocumentHead, StoredContent } from '@joinery/sync'
import type { ClientContext } from '../context.ts'
import { type DocRecord, documentKey, readRecord, recordName } from '../local/records.ts'
import { OWN, readStored } from '../local/stored-log.ts'
import { usableStorage } from '../local/usable-storage.ts'

interface StoredCopy extends StoredContent {
  readonly head: DocumentHead
  readonly record: DocRecord
}

export async function storedCopy(context: ClientContext, document: string): Promise<StoredCopy | undefined> {
  const store = (await usableStorage(context))?.store
  const { scope } = context
  try {
    const text = await store?.value(recordName(scope, document))
    if (store === undefined || text === undefined) return undefined
    const record = readRecord(text)
    const stored = await readStored(store, documentKey(scope, document, record.generation))
    return stored && { ...stored.content, head: stored.head, record }
  } catch {
    // An unreadable copy proves nothing. Opening the document reports the failure.
    return undefined
  }
}

/** Undefined until the server has had the document, because its edits may still move to the server's incarnation. */
export async function storedIncarnation(context: ClientContext, document: string): Promise<string | undefined> {
  const copy = await storedCopy(context, document)
  if (copy === undefined || copy.head.deleted) return undefined
  const isSynced = copy.snapshot || copy.record.stored > 0 || copy.log.some(({ attributes }) => attributes !== OWN)
  return isSynced ? copy.head.incarnation : undefined
}
