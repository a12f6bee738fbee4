/**
 * The key layout: a single ordered key space in which each store query is a contiguous range.
 *
 *     m                         store identity and counters
 *     d tenant | id             head of a live document              e tenant | id         head of a deleted one
 *     l tenant | id | version   entry of the current incarnation     t tenant | id         the last tombstone
 *     p tenant | position       document and version at a position
 *     s tenant | id             snapshot
 *     r tenant | scope | key    receipt                              x time receipt-key    receipts by expiry
 *     v name                    host value
 *
 * A name in the middle of a key ends with two NULs, and its own NULs are escaped as NUL U+0001, which preserves byte
 * order. A name at the end of a key is not escaped, so that prefix searches work.
 */
import type { DocumentKey } from '@joinery/sync'
import type { ReceiptKey } from '../common/adapter.ts'

export const markKey = 'm'

/** Enough hexadecimal digits for every safe integer. */
const numberDigits = 14

/** Encodes a number as fixed-width hexadecimal, so that string order equals numeric order. */
function ordered(value: number): string {
  return value.toString(16).padStart(numberDigits, '0')
}

function inner(name: string): string {
  return `${name.includes('\0') ? name.replaceAll('\0', '\0\u0001') : name}\0\0`
}

/** Decodes a name encoded by `inner`, and returns it with the rest of the key. */
function outer(text: string): { readonly name: string; readonly rest: string } {
  let end = text.indexOf('\0')
  while (end >= 0 && text[end + 1] !== '\0') end = text.indexOf('\0', end + 1)
  // The terminator is missing only in a damaged key.
  if (end < 0) return { name: text, rest: '' }
  const name = text.slice(0, end)
  return { name: name.includes('\0') ? name.replaceAll('\0\u0001', '\0') : name, rest: text.slice(end + 2) }
}

/** The key prefixes that are scanned to list tenants: live heads, deleted heads and receipts. */
export const tenantSpaces = ['d', 'e', 'r'] as const

/** The key prefixes whose records have checksums. */
export const checkedSpaces = ['d', 'e', 'l', 'r', 's', 't', 'v'] as const

/** Returns the key range, within one key space, of all tenants that sort after `tenant`. */
export function tenantsAfter(space: (typeof tenantSpaces)[number], tenant: string | undefined): KeyRange {
  return { gte: tenant === undefined ? space : above(space + inner(tenant)), lt: above(space) }
}

export function tenantOf(key: string): string {
  return outer(key.slice(1)).name
}

/** Extracts the document key from the key of an entry, snapshot or tombstone. */
export function documentOf(key: string): DocumentKey {
  const { name: tenant, rest } = outer(key.slice(1))
  return { tenant, id: key.startsWith('l') ? outer(rest).name : rest }
}

/** Returns the key prefix for a tenant's live or deleted heads. The document id follows it. */
export function headSpace(tenant: string, deleted: boolean): string {
  return `${deleted ? 'e' : 'd'}${inner(tenant)}`
}

export function headKey({ tenant, id }: DocumentKey, deleted: boolean): string {
  return headSpace(tenant, deleted) + id
}

function logSpace({ tenant, id }: DocumentKey): string {
  return `l${inner(tenant)}${inner(id)}`
}

export function logKey(key: DocumentKey, version: number): string {
  return logSpace(key) + ordered(version)
}

export function tombstoneKey({ tenant, id }: DocumentKey): string {
  return `t${inner(tenant)}${id}`
}

function arrivalSpace(tenant: string): string {
  return `p${inner(tenant)}`
}

export function arrivalKey(tenant: string, position: number): string {
  return arrivalSpace(tenant) + ordered(position)
}

export function positionOf(arrival: string): number {
  return Number.parseInt(arrival.slice(-numberDigits), 16)
}

export function snapshotKey({ tenant, id }: DocumentKey): string {
  return `s${inner(tenant)}${id}`
}

function receiptSpace(tenant: string): string {
  return `r${inner(tenant)}`
}

export function receiptKey({ tenant, scope, key }: ReceiptKey): string {
  return `${receiptSpace(tenant)}${inner(scope)}${key}`
}

/** Returns the key range of a tenant's receipts, starting after `place` if given. */
export function receiptsAfter(tenant: string, place: Omit<ReceiptKey, 'tenant'> | undefined): KeyRange {
  const { gte, lt } = withPrefix(receiptSpace(tenant))
  return { gte: place === undefined ? gte : `${receiptKey({ tenant, ...place })}\0`, lt }
}

/** The inverse of `receiptKey`. */
export function namesOfReceipt(tenant: string, key: string): ReceiptKey {
  const { name, rest } = outer(key.slice(receiptSpace(tenant).length))
  return { tenant, scope: name, key: rest }
}

/** Encodes a timestamp as a key prefix, with an offset so that negative timestamps also sort correctly. */
function momentPrefix(ms: number): string {
  return `x${(BigInt(ms) + BigInt(Number.MAX_SAFE_INTEGER)).toString(16).padStart(numberDigits, '0')}`
}

export function expiryKey(expiresAtMs: number, receipt: string): string {
  return momentPrefix(expiresAtMs) + receipt
}

export function receiptOfExpiry(expiry: string): string {
  return expiry.slice(1 + numberDigits)
}

export function valueKey(name: string): string {
  return `v${name}`
}

/** Returns the key that stores the latest sequence number of `key`. Used only when salvaging a damaged store. */
export function sequenceKey(key: string): string {
  return `q${key}`
}

/** The half-open key range [`gte`, `lt`), in byte order. */
export interface KeyRange {
  readonly gte: string
  readonly lt: string
}

/** Returns the range of all keys that start with `prefix`. */
export function withPrefix(prefix: string): KeyRange {
  return { gte: prefix, lt: above(prefix) }
}

/** Returns the key range of a document's log entries after a version. */
export function logAfter(key: DocumentKey, version: number): KeyRange {
  const space = logSpace(key)
  return { gte: space + ordered(version + 1), lt: above(space) }
}

/** Returns the key range of a tenant's position index after `position`. */
export function arrivalsAfter(tenant: string, position: number): KeyRange {
  const space = arrivalSpace(tenant)
  return { gte: space + ordered(position + 1), lt: above(space) }
}

/** Returns the range of expiry keys up to and including `ms`, which may be fractional or out of range. */
export function expiriesUntil(ms: number): KeyRange {
  const last = Math.max(-Number.MAX_SAFE_INTEGER - 1, Math.min(Math.floor(ms), Number.MAX_SAFE_INTEGER))
  return last < -Number.MAX_SAFE_INTEGER ? { gte: 'x', lt: 'x' } : { gte: 'x', lt: above(momentPrefix(last)) }
}

/** Returns the exclusive upper bound of all keys with this prefix, by incrementing its last character. */
function above(prefix: string): string {
  const characters = [...prefix]
  // U+10FFFF cannot be incremented, so drop it. The loop ends because every key starts with an ASCII letter.
  while (characters.at(-1) === '\u{10ffff}') characters.pop()
  const last = characters.pop()!.codePointAt(0)!
  // Skip the surrogate range, which UTF-8 cannot encode.
  const next = last === 0xd7ff ? 0xe000 : last + 1
  return characters.join('') + String.fromCodePoint(next)
}
