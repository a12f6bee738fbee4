/**
 * Change and snapshot rows normally take their incarnation id from the document's head. If the head is damaged, the id
 * is recovered from a row's content and confirmed against the row's checksum.
 */
import { CoreError, isSnapshot, openChange, openSnapshot } from '@joinery/core'
import type { DocumentKey } from '@joinery/sync'
import { entryChecksum, headChecksum, snapshotChecksum } from '../common/checksums.ts'
import { type EntryRow, entryOf, type HeadRow, headOf, type SnapshotRow } from '../common/sql-reads.ts'
import { toBytes, toText } from '../common/text.ts'
import { plainBytesSync } from '../common/zlib-codec.ts'

export function incarnationOf(tenant: Uint8Array, row: HeadRow, name: 'log' | 'snapshot', rows: unknown[]): Uint8Array {
  const head = headOf(toText(tenant), row)
  if (head.checksum === undefined || head.checksum === headChecksum(head)) return row.incarnation
  for (const each of rows) {
    const proven = name === 'log' ? ofEntry(head.key, each as EntryRow) : ofSnapshot(head.key, each as SnapshotRow)
    if (proven !== undefined) return toBytes(proven)
  }
  return row.incarnation
}

function ofEntry(key: DocumentKey, row: EntryRow): string | undefined {
  const incarnation = namedIn(row.change)
  if (incarnation === undefined) return undefined
  const entry = entryOf(key, incarnation, row)
  return entry.checksum === entryChecksum(entry) ? incarnation : undefined
}

function ofSnapshot(key: DocumentKey, { version, bytes, attributes, checksum }: SnapshotRow): string | undefined {
  const plain = plainBytesSync(bytes)
  const incarnation = plain && namedIn(plain)
  if (incarnation === undefined) return undefined
  const snapshot = { version: Number(version), incarnation, bytes, attributes: toText(attributes) }
  return Number(checksum) === snapshotChecksum(key, snapshot) ? incarnation : undefined
}

/** Returns the incarnation id in an encoded change or snapshot, or undefined if the bytes are neither. */
function namedIn(bytes: Uint8Array): string | undefined {
  try {
    return isSnapshot(bytes) ? openSnapshot(bytes).incarnation : openChange(bytes).header.incarnation
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
