/**
 * Reads that notice a head or snapshot from an earlier moment than the rest of its document. It has a valid checksum,
 * and may have grants that have ended.
 */
import type { DocumentHead, DocumentKey, StoredSnapshot } from '@joinery/sync'
import type { Reads } from './adapter.ts'
import { type Ask, readHead, readSnapshot } from './checked-reads.ts'
import { checkedHead, damaged } from './checked-records.ts'
import { entryChecksum, headChecksum, snapshotChecksum } from './checksums.ts'

type AskAll<Source> = Ask<Source, Reads<Source>>

export async function readCurrentHead<Source>(
  ask: AskAll<Source>,
  key: DocumentKey,
): Promise<DocumentHead | undefined> {
  const found = await ask((reads, source) => reads.headAndSuspicion?.(source, key))
  const head = found && checkedHead(found.head, key)
  if (!head || !found.isSuspect || !(await hasLaterRecord(ask, head))) return head
  // A concurrent write looks the same, but moves the head.
  const now = await readHead(ask, key)
  if (now?.version === head.version && now.incarnation === head.incarnation) throw damaged('head', key)
  return now
}

/** Only an intact record counts: the version of a damaged one says nothing about the head. */
async function hasLaterRecord<Source>(ask: AskAll<Source>, { key, version }: DocumentHead): Promise<boolean> {
  const log = await ask((reads, source) => reads.log(source, key, { after: version, limit: 2 }))
  const tombstone = await ask((reads, source) => reads.tombstone(source, key))
  const entries = tombstone ? [tombstone, ...log] : log
  if (entries.some((entry) => entry.version > version && entry.checksum === entryChecksum(entry))) return true
  const snapshot = await ask((reads, source) => reads.snapshot(source, key))
  return snapshot !== undefined && snapshot.version > version && snapshot.checksum === snapshotChecksum(key, snapshot)
}

export async function readCurrentSnapshot<Source>(
  ask: AskAll<Source>,
  key: DocumentKey,
): Promise<StoredSnapshot | undefined> {
  // The head is read first, so a concurrent compaction can only make the snapshot newer.
  const head = await ask((reads, source) => reads.head(source, key))
  const snapshot = await readSnapshot(ask, key)
  if (!head || !snapshot || snapshot.version >= head.snapshotVersion) return snapshot
  // An import may have put an earlier document in its place, and a damaged head proves nothing.
  const now = await ask((reads, source) => reads.head(source, key))
  if (now?.checksum === head.checksum && head.checksum === headChecksum(head)) throw damaged('snapshot', key)
  return snapshot
}
