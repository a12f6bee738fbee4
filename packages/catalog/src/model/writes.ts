/** Write operations on a shard's document. Call each inside a change, so that it is applied atomically. */
import { type OrMap, orMap, type SchemaDoc } from '@joinery/core'
import type { Metadata } from './checks.ts'
import type { EntryKey, Kind } from './kinds.ts'
import { rowKey } from './rows.ts'

export function entriesOf(doc: SchemaDoc, kind: Kind): OrMap {
  return doc.field(kind, orMap())
}

/** Adds an entry, or updates it if it exists. As in an OR-Set, the addition survives a concurrent removal. */
export function addEntry(doc: SchemaDoc, entry: EntryKey, metadata: Metadata): void {
  entriesOf(doc, entry.kind).setLww(rowKey(entry.id), null)
  setFields(doc, entry, metadata)
}

/** Writes fields of an entry. The updated entry survives a concurrent removal by another node. */
export function updateEntry(doc: SchemaDoc, entry: EntryKey, metadata: Metadata): void {
  if (Object.keys(metadata).length === 0) addEntry(doc, entry, metadata)
  else setFields(doc, entry, metadata)
}

function setFields(doc: SchemaDoc, { kind, id }: EntryKey, metadata: Metadata): void {
  const map = entriesOf(doc, kind)
  for (const [field, value] of Object.entries(metadata)) map.setLww(rowKey(id, field), value)
}

/** Removes an entry with its current `fields`. If it is added again, it starts without fields. */
export function removeEntry(doc: SchemaDoc, { kind, id }: EntryKey, fields: readonly string[]): void {
  const map = entriesOf(doc, kind)
  map.remove(rowKey(id))
  for (const field of fields) map.remove(rowKey(id, field))
}
