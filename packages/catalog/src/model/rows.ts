/**
 * Entries are stored as rows of one flat map. Each metadata field has its own key, so that fields merge independently,
 * and one extra key records that the entry was added. The entry exists while any of its keys does. A nested map per
 * entry would merge the same way but use almost three times the memory.
 */
import type { EntryKey, Kind } from './kinds.ts'

/** Separates the id from the field name in a row key. Neither may contain this character. */
const SEPARATOR = '\u0000'

/** Returns the row key of a field. Without `field`, returns the key that records the entry's addition. */
export function rowKey(id: string, field = ''): string {
  return id + SEPARATOR + field
}

export interface Row extends EntryKey {
  /** The field name, or an empty string for the row that records the entry's addition. */
  readonly field: string
}

/** Splits a row key into id and field. Returns undefined for a malformed key. */
export function parseRow(kind: Kind, key: string): Row | undefined {
  const at = key.indexOf(SEPARATOR)
  if (at <= 0) return undefined
  const field = key.slice(at + 1)
  return field.includes(SEPARATOR) ? undefined : { kind, id: key.slice(0, at), field }
}
