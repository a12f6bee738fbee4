/**
 * Reads that notice a head or snapshot from an earlier moment than the rest of its document. It has a valid checksum,
 * and may have grants that have ended. It is returned with a wrong one, and so counts as damaged.
 */
import type { DocumentHead, DocumentKey, StoredSnapshot } from '@joinery/sync'
import type { Reads } from './adapter.ts'
import { entryChecksum, headChecksum, snapshotChecksum, type Unchecked } from './checksums.ts'

const OUTDATED = -1

/** For reads that have `headAndSuspicion`. Each returns what it has read first: a later read may not be durable yet. */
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

/** A concurrent write looks like damage, but changes the head. */
async function isUnchanged<Source>(reads: Reads<Source>, source: Source, head: DocumentHead): Promise<boolean> {
  const now = await reads.head(source, head.key)
  return now !== undefined && headChecksum(now) === headChecksum(head)
}

/** Only an intact record counts: the version of a damaged one says nothing about the head. */
async function hasLaterRecord<Source>(reads: Reads<Source>, source: Source, head: DocumentHead): Promise<boolean> {
  const { key, version } = head
  const log = await reads.log(source, key, { after: version, limit: 2 })
  const tombstone = await reads.tombstone(source, key)
  const entries = tombstone ? [tombstone, ...log] : log
  if (entries.some((entry) => entry.version > version && entry.checksum === entryChecksum(entry))) return true
  const snapshot = await reads.snapshot(source, key)
  return snapshot !== undefined && snapshot.version > version && snapshot.checksum === snapshotChecksum(key, snapshot)
}

/** Whether an intact head names a later snapshot than the one that is stored. */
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
