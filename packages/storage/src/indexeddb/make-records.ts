/** Builds the records defined in `records.ts`, with checksums. Read-only pages do not load this module. */
import type { DocumentHead, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import { entryChecksum, headChecksum, receiptChecksum, snapshotChecksum } from '../common/checksums.ts'
import { toKey } from './keys.ts'
import type { DocumentNames, EntryRecord, HeadRecord, ReceiptRecord, SnapshotRecord } from './records.ts'

export function headRecord(head: DocumentHead, tombstoneVersion: number): HeadRecord {
  const { version, incarnation, attributes, snapshotVersion, compactedVersion } = head
  return {
    ...namesOf(head.key),
    version,
    incarnation,
    attributes,
    snapshotVersion,
    compactedVersion,
    tombstoneVersion,
    checksum: headChecksum(head),
    ...(!head.deleted && { living: 1 }),
  }
}

export function entryRecord(entry: LogEntry): EntryRecord {
  const { key, version, position, incarnation, attributes, change } = entry
  return {
    ...namesOf(key),
    version,
    position,
    incarnation,
    attributes,
    change: compact(change),
    checksum: entryChecksum(entry),
  }
}

export function snapshotRecord(key: LogEntry['key'], snapshot: StoredSnapshot): SnapshotRecord {
  const { version, incarnation, bytes, attributes } = snapshot
  return {
    ...namesOf(key),
    version,
    incarnation,
    bytes: compact(bytes),
    attributes,
    checksum: snapshotChecksum(key, snapshot),
  }
}

export function receiptRecord(receipt: Receipt): ReceiptRecord {
  const { tenant, scope, key, requestHash, answer, expiresAtMs } = receipt
  return {
    tenant: toKey(tenant),
    scope: toKey(scope),
    key: toKey(key),
    requestHash,
    answer,
    checksum: receiptChecksum(receipt),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
  }
}

function namesOf({ tenant, id }: LogEntry['key']): DocumentNames {
  return { tenant: toKey(tenant), id: toKey(id) }
}

/** Copies a view of a larger buffer, because IndexedDB would store the entire underlying buffer. */
function compact(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
}
