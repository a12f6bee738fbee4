/** The entries whose update by this node has won over their removal, and which this node therefore restores. */
import type { SchemaDoc } from '@joinery/core'
import { hasOwnWrite, restoreRow } from '@joinery/node/internal'
import type { Metadata } from './model/checks.ts'
import { type EntryKey, membershipKey } from './model/kinds.ts'
import { rowKey } from './model/rows.ts'
import { entriesOf } from './model/writes.ts'
import type { RowChange, Table } from './query/table.ts'

/** An entry with the fields that it had before the removal. */
export interface Survivor extends EntryKey {
  readonly metadata: Metadata
}

/** Returns the entries that have lost fields, and still have a write of this node. Call before the table has `rows`. */
export function survivorsOf(doc: SchemaDoc, table: Table, rows: readonly RowChange[]): Survivor[] {
  const removed = rows.filter(({ field, value }) => field !== '' && value === undefined)
  const entries = new Map(removed.map((row) => [membershipKey(row), row]))
  return [...entries.values()].flatMap((row) => {
    const entry = table.get(row)
    return entry && isUpdatedHere(doc, entry) ? { ...entry, metadata: { ...entry.metadata } } : []
  })
}

function isUpdatedHere(doc: SchemaDoc, { kind, id, metadata }: Survivor): boolean {
  const keys = ['', ...Object.keys(metadata)].map((field) => rowKey(id, field))
  return hasOwnWrite(doc, entriesOf(doc, kind), keys)
}

export function restoreEntry(doc: SchemaDoc, survivor: Survivor): void {
  // The entry may have been removed again in the meantime.
  if (!isUpdatedHere(doc, survivor)) return
  const map = entriesOf(doc, survivor.kind)
  for (const [field, value] of Object.entries(survivor.metadata)) restoreRow(map, [rowKey(survivor.id, field), value])
}
