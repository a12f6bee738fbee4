import {
  type DocumentHead,
  type DocumentKey,
  readConsistently,
  readLog,
  type Store,
  type StoredDocument,
} from '@joinery/sync'
import { damaged } from '../common/failure.ts'
import { misfit } from '../common/stored-document.ts'
import type { ArchiveLimits } from './limits.ts'

/** Reads a consistent copy of a document despite concurrent writes. Returns undefined if the document never existed. */
export async function readDocument(
  store: Store,
  key: DocumentKey,
  { pageEntriesMax, readAttemptsMax }: Pick<ArchiveLimits, 'pageEntriesMax' | 'readAttemptsMax'>,
): Promise<StoredDocument | undefined> {
  let misfitting: DocumentHead | undefined
  const read = async (head: DocumentHead) => {
    // The last read was inconsistent, yet the head is unchanged, so the cause is damage, not a concurrent write.
    if (misfitting && JSON.stringify(misfitting) === JSON.stringify(head)) throw damaged('change', key)
    misfitting = head
    return readParts(store, head, pageEntriesMax)
  }
  return readConsistently(store, key, read, readAttemptsMax)
}

/** Reads the tombstone, snapshot and log for a head. Returns undefined if they are inconsistent. */
async function readParts(
  store: Store,
  head: DocumentHead,
  pageEntriesMax: number,
): Promise<StoredDocument | undefined> {
  const { key, deleted, snapshotVersion, compactedVersion } = head
  // Skip the tombstone lookup if the document has never been deleted or compacted.
  const tombstone = compactedVersion === 0 ? undefined : await store.tombstone(key)
  const snapshot = snapshotVersion === 0 ? undefined : await store.snapshot(key)
  const log = deleted ? [] : await readLog(store, head, { after: compactedVersion, pageEntriesMax })
  if (log === undefined) return undefined
  const document = { head, log, ...(tombstone && { tombstone }), ...(snapshot && { snapshot }) }
  return misfit(document) === undefined ? document : undefined
}
