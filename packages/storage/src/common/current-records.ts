/**
 * Reads that detect a head or snapshot older than the rest of its document. Such a record has a valid checksum but may
 * contain revoked grants, so it is returned with an invalid checksum and treated as damaged.
 */
import type { DocumentHead, DocumentKey, StoredSnapshot } from '@joinery/sync'
import type { Reads } from './adapter.ts'
import { expectedChecksum, headChecksum, snapshotChecksum, type Unchecked } from './checksums.ts'

const OUTDATED = -1

/**
 * Adds staleness checks to `reads`, which must implement `headAndSuspicion`. A check may reread a record, but the first
 * result is always the one returned, because the reread could see a write that is not yet durable.
 */
export function currentReads<Source>(reads: Reads<Source>): Reads<Source> {
  return {
    ...reads,
    async head(source, key) {
      const found = await reads.headAndSuspicion?.(source, key)
      if (!found?.isSuspect) return found?.head
      const { head } = found
      const isOutdated = (await hasLaterRecord(reads, source, head)) && (await isUnchanged(reads, source, head))
      return isOutdated ? { ...head, checksum: OUTDATED } : head
    },
    async snapshot(source, key) {
      const snapshot = await reads.snapshot(source, key)
      const isOutdated = snapshot && (await isReplaced(reads, source, { key, snapshot }))
      return isOutdated ? { ...snapshot, checksum: OUTDATED } : snapshot
    },
  }
}

/** Rereads the head to rule out a concurrent write, which would otherwise look like damage. */
async function isUnchanged<Source>(reads: Reads<Source>, source: Source, head: DocumentHead): Promise<boolean> {
  const now = await reads.head(source, head.key)
  return now !== undefined && headChecksum(now) === headChecksum(head)
}

/** Returns whether an intact record is newer than the head. The versions of damaged records are unreliable. */
async function hasLaterRecord<Source>(reads: Reads<Source>, source: Source, head: DocumentHead): Promise<boolean> {
  const { key, version } = head
  const log = await reads.log(source, key, { after: version, limit: 2 })
  const tombstone = await reads.tombstone(source, key)
  const entries = tombstone ? [tombstone, ...log] : log
  if (entries.some((entry) => entry.version > version && entry.checksum === expectedChecksum(entry))) return true
  const snapshot = await reads.snapshot(source, key)
  return snapshot !== undefined && snapshot.version > version && snapshot.checksum === snapshotChecksum(key, snapshot)
}

/** Whether the document's head is intact and refers to a newer snapshot than the one that is stored. */
async function isReplaced<Source>(
  reads: Reads<Source>,
  source: Source,
  { key, snapshot }: { readonly key: DocumentKey; readonly snapshot: Unchecked<StoredSnapshot> },
): Promise<boolean> {
  const head = await reads.head(source, key)
  if (!head || snapshot.version >= head.snapshotVersion || head.checksum !== headChecksum(head)) return false
  const again = await reads.snapshot(source, key)
  return again?.version === snapshot.version && (await isUnchanged(reads, source, head))
}
