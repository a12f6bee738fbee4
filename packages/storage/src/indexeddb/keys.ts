/**
 * Keys. IndexedDB orders text by its UTF-16 units, the port by the bytes of its UTF-8. So a name in a key is text with one character for
 * each byte of its UTF-8. It is not bytes, because WebKit misorders bytes inside array keys on disk.
 *
 * IndexedDB orders a number before text and text before an array: an empty array stands behind whatever a part of a key can be.
 */
import type { DocumentKey } from '@joinery/sync'

/** A name as it stands in keys: characters up to U+00FF, one for each byte of the name's UTF-8. */
export type KeyText = string

const behindAll: readonly never[] = []

export function toKey(text: string): KeyText {
  // Nearly all names are ASCII, where both are the same.
  return isAscii(text) ? text : keyOfBytes(new TextEncoder().encode(text))
}

export function keyOfBytes(bytes: Uint8Array): KeyText {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
}

export function toText(key: KeyText): string {
  if (isAscii(key)) return key
  // Not a decoder that drops a leading U+FEFF.
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  return decoder.decode(Uint8Array.from(key, (unit) => unit.charCodeAt(0)))
}

function isAscii(text: string): boolean {
  return !/\P{ASCII}/u.test(text)
}

/** The smallest key above all that begin with this one; no UTF-8 has a byte 0xff. */
function above(prefix: KeyText): KeyText {
  if (prefix === '') return '\u00ff'
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
}

/** All names that begin with the text. */
export function withPrefix(prefix: string): IDBKeyRange {
  const from = toKey(prefix)
  return IDBKeyRange.bound(from, above(from), false, true)
}

export function documentKey({ tenant, id }: DocumentKey): KeyText[] {
  return [toKey(tenant), toKey(id)]
}

/** Versions after one and up to another; without that, all that follow. */
export function versionsAfter(key: DocumentKey, after: number, until?: number): IDBKeyRange {
  const document = documentKey(key)
  return IDBKeyRange.bound([...document, after], [...document, until ?? behindAll], true)
}

/** Arrivals at a tenant after a position. */
export function positionsAfter(tenant: string, after: number): IDBKeyRange {
  const name = toKey(tenant)
  return IDBKeyRange.bound([name, after], [name, behindAll], true)
}

/**
 * Ids of a tenant with a prefix and behind another id, under what the index has in front of them. Absent when there can be none.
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

/** Receipts of a tenant behind one of them, or all. */
export function receiptsAfter(tenant: string, place?: { readonly scope: string; readonly key: string }): IDBKeyRange {
  const name = toKey(tenant)
  const from = place ? [name, toKey(place.scope), toKey(place.key)] : [name]
  return IDBKeyRange.bound(from, [name, behindAll], true)
}

/** The first key of whatever tenant comes next. */
export function behindTenant(tenant: KeyText): IDBValidKey[] {
  return [tenant, behindAll as never[]]
}
