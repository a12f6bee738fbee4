/** The stored form of heads, commits and snapshots. */
import type { DocumentKey } from '@joinery/sync'
import { checksum } from '../common/checksums.ts'
import { damaged } from '../common/failure.ts'

/** Fields as JSON, binary parts, and a checksum of both and of the document's key. */
export type Row = readonly [fields: string, parts: readonly Uint8Array[], checksum: number]

export function nameOf({ tenant, id }: DocumentKey): string {
  return JSON.stringify([tenant, id])
}

function checksumOf(key: DocumentKey, fields: string, parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, part) => checksum([sum], [], part), checksum([], [nameOf(key), fields]))
}

export function writeRow(key: DocumentKey, value: unknown, parts: readonly Uint8Array[] = []): Row {
  const fields = JSON.stringify(value)
  // Copy the parts, because IndexedDB stores the entire buffer behind a view.
  return [fields, parts.map((part) => new Uint8Array(part)), checksumOf(key, fields, parts)]
}

/** Returns a row's fields. Throws `STORE_DAMAGED` if the row is altered or missing. */
export function readRow<T>(type: 'head' | 'change' | 'snapshot', key: DocumentKey, row: Row): T {
  try {
    if (row[2] === checksumOf(key, row[0], row[1])) return JSON.parse(row[0])
  } catch {
    // A row of another shape is damaged too.
  }
  throw damaged(type, key)
}
