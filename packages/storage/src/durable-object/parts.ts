/**
 * Splits large values, because Cloudflare limits a row to 2 MB. The value goes to consecutive rows of `joinery_parts`,
 * and its column holds a reference: `MARKER`, the number of the first part, and the length, each in 16 decimal digits
 * so that SQL can parse them. This layout and `PART_BYTES` never change.
 */
import { toBytes, toText } from '../common/text.ts'
import { numberOf, type ObjectSql } from './platform.ts'

/** Starts with 0xff, so no UTF-8 text looks like a reference. */
const MARKER = [0xff, 0x4a, 0x4e, 0x52, 0x59, 0x70, 0x00, 0x01]
const DIGITS = 16
const FIRST_AT = 8
const LENGTH_AT = 24
const REFERENCE_BYTES = 40
const PART_BYTES = 1_000_000

/** Far below the row limit, because a search in a WITHOUT ROWID table loads every row that it compares. */
const INLINE_BYTES_MAX = 16_384

const isReference = (bytes: Uint8Array): boolean =>
  bytes.length === REFERENCE_BYTES && MARKER.every((byte, i) => byte === bytes[i])

const field = (reference: Uint8Array, at: number): number => Number(toText(reference.subarray(at, at + DIGITS))) || 0

/** Returns what to store in a value's column. A value that looks like a reference is split too, so it round-trips. */
export function split(sql: ObjectSql, value: Uint8Array): Uint8Array {
  if (value.length <= INLINE_BYTES_MAX && !isReference(value)) return value
  const first = numberOf(sql, 'SELECT coalesce(max(part), 0) + 1 FROM joinery_parts')
  for (let at = 0; at < value.length; at += PART_BYTES) {
    sql.exec('INSERT INTO joinery_parts VALUES (?, ?)', first + at / PART_BYTES, value.subarray(at, at + PART_BYTES))
  }
  const fields = [first, value.length].map((number) => String(number).padStart(DIGITS, '0'))
  return Uint8Array.of(...MARKER, ...toBytes(fields.join('')))
}

export function joinedLength(stored: Uint8Array): number {
  return isReference(stored) ? field(stored, LENGTH_AT) : stored.length
}

/** Reverses `split`. A missing part leaves a gap, which the checksum of the record reveals. */
export function joined(sql: ObjectSql, stored: Uint8Array): Uint8Array {
  if (!isReference(stored)) return stored
  const value = new Uint8Array(joinedLength(stored))
  const first = field(stored, FIRST_AT)
  const end = first + Math.ceil(value.length / PART_BYTES)
  for (const { part, bytes } of sql.exec('SELECT * FROM joinery_parts WHERE part >= ? AND part < ?', first, end)) {
    const at = ((part as number) - first) * PART_BYTES
    value.set(new Uint8Array(bytes as ArrayBuffer).subarray(0, value.length - at), at)
  }
  return value
}

/** Returns a deep copy of a row, in which each column that was read as an `ArrayBuffer` has its whole value. */
export function loaded(sql: ObjectSql, row: object): unknown {
  const copy: Record<string, unknown> = {}
  for (const [column, value] of Object.entries(row)) {
    if (value instanceof ArrayBuffer) copy[column] = joined(sql, new Uint8Array(value.slice(0)))
    else copy[column] = value instanceof Uint8Array ? new Uint8Array(value) : value
  }
  return copy
}

const fieldSql = (column: string, at: number): string => `CAST(substr(${column}, ${at + 1}, ${DIGITS}) AS INTEGER)`

const isReferenceSql = (column: string): string =>
  `length(${column}) = ${REFERENCE_BYTES} AND substr(${column}, 1, ${MARKER.length}) = x'${Buffer.from(MARKER).toString('hex')}'`

/** `joinedLength` in SQL. */
export const joinedLengthSql = (column: string): string =>
  `CASE WHEN ${isReferenceSql(column)} THEN ${fieldSql(column, LENGTH_AT)} ELSE length(${column}) END`

/** Returns triggers that delete the parts of a value when it is deleted or overwritten. */
export function partTriggers(table: string, column: string): string {
  const old = `OLD.${column}`
  const first = fieldSql(old, FIRST_AT)
  const action = `ON ${table} WHEN ${isReferenceSql(old)} BEGIN DELETE FROM joinery_parts
    WHERE part BETWEEN ${first} AND ${first} + (${fieldSql(old, LENGTH_AT)} - 1) / ${PART_BYTES}; END;`
  return `CREATE TRIGGER ${table}_${column}_deleted AFTER DELETE ${action}
    CREATE TRIGGER ${table}_${column}_updated AFTER UPDATE OF ${column} ${action}`
}
