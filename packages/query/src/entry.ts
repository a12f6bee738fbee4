/** Table entries and their positions in a sorted result. */
import type { JsonValue } from '@joinery/core'
import { compareKeys, type IndexKey } from './index-key.ts'
import { compareIds } from './natural-order.ts'

/** The fields of an entry, with any JSON values. Values nested in objects are found only by full-text search. */
export type EntryFields = Readonly<Record<string, JsonValue>>

export interface Entry {
  readonly id: string
  readonly fields: EntryFields
}

/** The position of an entry in a sorted result. */
export interface EntryPlace {
  /** The sort key, or null if the entry does not have the sort field. */
  readonly key: IndexKey | null
  readonly id: string
  /** The name of the entry's table, when several tables are searched together. */
  readonly table: string
}

/** Compares by id in natural order, then by table name. */
function compareNames(a: EntryPlace, b: EntryPlace): number {
  return compareIds(a.id, b.id) || (a.table === b.table ? 0 : a.table < b.table ? -1 : 1)
}

/** Compares sort positions. Entries without a key come last in both directions. */
export function comparePlaces(a: EntryPlace, b: EntryPlace, isDescending: boolean): number {
  if (a.key === null || b.key === null) {
    return a.key === b.key ? compareNames(a, b) : a.key === null ? 1 : -1
  }
  const ascending = compareKeys(a.key, b.key) || compareNames(a, b)
  return isDescending ? -ascending : ascending
}

/** Reads a field of any name, including `__proto__`. */
export function fieldOf({ fields }: Entry, field: string): JsonValue | undefined {
  return Object.hasOwn(fields, field) ? fields[field] : undefined
}
