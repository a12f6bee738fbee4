/**
 * Key encoding. IndexedDB sorts strings by UTF-16 unit, but `Store` requires UTF-8 byte order, so names are encoded
 * with one character per UTF-8 byte. Binary keys are avoided because WebKit misorders them inside array keys on disk.
 *
 * IndexedDB sorts numbers before strings and strings before arrays, so `[]` is an upper bound for any key component.
 */
import type { DocumentKey } from '@joinery/sync'

/** A name encoded for use in keys: one character (up to U+00FF) per UTF-8 byte. */
export type KeyText = string

const behindAll: readonly never[] = []

export function toKey(text: string): KeyText {
  // Nearly all names are ASCII, which needs no conversion.
  return isAscii(text) ? text : keyOfBytes(new TextEncoder().encode(text))
}

export function keyOfBytes(bytes: Uint8Array): KeyText {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
}

export function toText(key: KeyText): string {
  if (isAscii(key)) return key
  // `ignoreBOM` preserves a leading U+FEFF.
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  return decoder.decode(Uint8Array.from(key, (unit) => unit.charCodeAt(0)))
}

function isAscii(text: string): boolean {
  return !/\P{ASCII}/u.test(text)
}

/** Returns the exclusive upper bound of all keys with this prefix. UTF-8 never contains the byte 0xff. */
function above(prefix: KeyText): KeyText {
  if (prefix === '') return '\u00ff'
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
}

/** Returns the key range of all names that start with `prefix`. */
export function withPrefix(prefix: string): IDBKeyRange {
  const from = toKey(prefix)
  return IDBKeyRange.bound(from, above(from), false, true)
}

export function documentKey({ tenant, id }: DocumentKey): KeyText[] {
  return [toKey(tenant), toKey(id)]
}

/** Returns the key range of a document's versions in (`after`, `until`]. Unbounded if `until` is omitted. */
export function versionsAfter(key: DocumentKey, after: number, until?: number): IDBKeyRange {
  const document = documentKey(key)
  return IDBKeyRange.bound([...document, after], [...document, until ?? behindAll], true)
}

/** Returns the key range of a tenant's log entries after a position. */
export function positionsAfter(tenant: string, after: number): IDBKeyRange {
  const name = toKey(tenant)
  return IDBKeyRange.bound([name, after], [name, behindAll], true)
}

/**
 * Returns the key range of ids that start with `prefix` and sort after `after`, or undefined if it is empty. `front`
 * holds the key components that precede the id.
 */
export function idsAfter(
  front: readonly IDBValidKey[],
  prefix: string,
  after: string | undefined,
): IDBKeyRange | undefined {
  const from = toKey(prefix)
  const last = [...front, above(from)]
  const next = after === undefined ? undefined : toKey(after)
  if (next === undefined || next < from) return IDBKeyRange.bound([...front, from], last, false, true)
  return next < above(from) ? IDBKeyRange.bound([...front, next], last, true, true) : undefined
}

/** Returns the key range of a tenant's receipts, starting after `place` if given. */
export function receiptsAfter(tenant: string, place?: { readonly scope: string; readonly key: string }): IDBKeyRange {
  const name = toKey(tenant)
  const from = place ? [name, toKey(place.scope), toKey(place.key)] : [name]
  return IDBKeyRange.bound(from, [name, behindAll], true)
}

/** Returns a key that sorts after all of this tenant's keys and before the next tenant's. */
export function behindTenant(tenant: KeyText): IDBValidKey[] {
  return [tenant, behindAll as never[]]
}
