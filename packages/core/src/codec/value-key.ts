/**
 * `Map` keys for JSON values, such as set elements. A `Map` compares primitives by value but objects by identity. So a
 * primitive is its own key, and the key of an object is its canonical JSON text prefixed with `MARK`.
 */
import { type JsonValue, sortedEntries } from './json.ts'

export type ValueKey = string | number | boolean | null

/** The prefix that marks a key as an encoded object. If a string starts with this prefix, it is escaped by doubling. */
const MARK = '\u0000'

export function valueKey(value: JsonValue): ValueKey {
  if (typeof value === 'string') return value.charCodeAt(0) === 0 ? MARK + value : value
  return typeof value === 'object' && value !== null ? MARK + canonicalText(value) : value
}

/** Serialises a value so that equal values give equal strings, regardless of key order. */
export function canonicalText(value: JsonValue): string {
  // Use entry arrays to keep keys sorted, because objects list integer-like keys first. The `entries` wrapper
  // distinguishes an object from an array of pairs.
  return JSON.stringify(value, (_, item: JsonValue) =>
    typeof item === 'object' && item !== null && !Array.isArray(item) ? { entries: sortedEntries(item) } : item,
  )
}

/** A total order of keys: null, false, true, numbers, then strings. */
export function compareKeys(a: ValueKey, b: ValueKey): number {
  const order = rank(a) - rank(b)
  if (order !== 0 || a === b || a === null || b === null) return order
  return a < b ? -1 : 1
}

function rank(key: ValueKey): number {
  if (key === null) return 0
  if (typeof key === 'boolean') return 1
  return typeof key === 'number' ? 2 : 3
}
