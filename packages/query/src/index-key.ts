/**
 * Keys for comparing and sorting values. The order is: numbers, null, false, true, dates, other strings. An array has
 * one key per element; an object has none. Strings are case-insensitive, and ISO 8601 strings count as dates.
 */
import type { JsonValue } from '@joinery/core'
import { foldCase } from './fold-case.ts'

/** A number, or a string whose first character encodes the value's type. */
export type IndexKey = number | string

/** The key shared by all entries when they are sorted only by id. */
export const LISTED: IndexKey = 0

export const NULL_KEY = 'a'
const FALSE_KEY = 'b0'
const TRUE_KEY = 'b1'
const DATE = 'd'
const TEXT = 't'
/** Sentinels that sort after all date keys and all text keys, respectively. */
export const AFTER_DATES = 'e'
export const AFTER_TEXTS = 'u'
/** Indexes and cursors keep this many UTF-16 code units of a string. Filters compare all of it. */
const TEXT_UNITS_MAX = 256

const ISO = /^(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}(?::\d{2}(?:\.\d{1,9})?)?)(?:Z|([+-]\d{2}):?(\d{2}))?)?$/

/** Parses an ISO 8601 date to Unix milliseconds, assuming UTC if it has no zone. Returns undefined if invalid. */
export function parseDate(text: string): number | undefined {
  if (text.length < 10 || text.length > 40 || text.charCodeAt(4) !== 0x2d) return undefined
  const [, day, time = '00:00', hours, minutes] = ISO.exec(text) ?? []
  if (day === undefined) return undefined
  const ms = Date.parse(`${day}T${time}${hours ? `${hours}:${minutes}` : 'Z'}`)
  // `Date.parse` rolls a day beyond the end of a month over into the next month.
  return Number.isNaN(ms) || new Date(day).getUTCDate() !== Number(day.slice(8)) ? undefined : ms
}

/** Whether a text has the form of a date, but names a day or time that does not exist. */
export function isImpossibleDate(text: string): boolean {
  return ISO.test(text) && parseDate(text) === undefined
}

export function dateKey(ms: number): IndexKey {
  const year = new Date(ms).getUTCFullYear()
  // Only four-digit years sort correctly, so clamp the others.
  return year >= 0 && year <= 9999 ? DATE + new Date(ms).toISOString() : DATE + (ms < 0 ? '' : '9999-99')
}

/** Returns the key prefix for dates whose UTC form starts with `prefix`. */
export function datePrefixKey(prefix: string): string {
  return DATE + prefix.toUpperCase()
}

/** Returns the key of a whole string. */
export function textKey(text: string): string {
  return TEXT + foldCase(text)
}

/** Returns the start of `textKey`. Folding composes up to four units into one. */
function shortTextKey(text: string): string {
  return TEXT + foldCase(text.slice(0, 4 * (TEXT_UNITS_MAX + 1))).slice(0, TEXT_UNITS_MAX)
}

/** Returns a case-preserving text key, for locale-aware sorting. */
export function exactTextKey(text: string): string {
  return TEXT + text.slice(0, TEXT_UNITS_MAX)
}

export function isTextKey(key: IndexKey | null): key is string {
  return typeof key === 'string' && key.startsWith(TEXT)
}

export function booleanKey(value: boolean): IndexKey {
  return value ? TRUE_KEY : FALSE_KEY
}

/** Undefined for objects and arrays. */
function scalarKey(value: JsonValue | undefined, keyOfText = shortTextKey): IndexKey | undefined {
  switch (typeof value) {
    case 'number':
      return value
    case 'boolean':
      return booleanKey(value)
    case 'string': {
      const ms = parseDate(value)
      return ms === undefined ? keyOfText(value) : dateTextKey(value, ms)
    }
    default:
      return value === null ? NULL_KEY : undefined
  }
}

/** The length of a date such as `2026-01-02T03:04:05.678Z`, which needs no normalization. */
const CANONICAL_UNITS = 24

function dateTextKey(text: string, ms: number): IndexKey {
  const isCanonical = text.length === CANONICAL_UNITS && text.endsWith('Z') && text[10] === 'T' && text[19] === '.'
  return isCanonical ? DATE + text : dateKey(ms)
}

/** Canonical dates that are certainly valid. February 29 is left to the parser. */
const CANONICAL =
  /^\d{4}-(?!02-(?:29|3)|(?:0[469]|11)-31)(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T(?:[01]\d|2[0-3])(?::[0-5]\d){2}\.\d{3}Z$/

/** Returns the first of `keysOf`, without parsing a date that is already canonical. */
export function sortKeyOf(value: JsonValue | undefined): IndexKey | undefined {
  const isCanonical = typeof value === 'string' && value.length === CANONICAL_UNITS && CANONICAL.test(value)
  return isCanonical ? DATE + value : keysOf(value)[0]
}

/** Returns a value's distinct index keys in ascending order. The value sorts by the first key. */
export function keysOf(value: JsonValue | undefined): readonly IndexKey[] {
  if (!Array.isArray(value)) {
    const key = scalarKey(value)
    return key === undefined ? NO_KEYS : [key]
  }
  return [...new Set(elementKeys(value))].sort(compareKeys)
}

/** Returns the index keys of an array, unsorted. */
export function elementKeys(values: readonly JsonValue[]): IndexKey[] {
  return values.map((value) => scalarKey(value)).filter((key) => key !== undefined)
}

/** Whether a value, or an element of an array, is in one of the ranges. Compares whole strings. */
export function hasKeyIn(value: JsonValue | undefined, ranges: readonly KeyRange[]): boolean {
  return Array.isArray(value) ? value.some((each) => isScalarIn(each, ranges)) : isScalarIn(value, ranges)
}

function isScalarIn(value: JsonValue | undefined, ranges: readonly KeyRange[]): boolean {
  const isTruncated = typeof value === 'string' && value.length > TEXT_UNITS_MAX && !ranges.some(exceedsIndex)
  const key = scalarKey(value, isTruncated ? shortTextKey : textKey)
  return key !== undefined && ranges.some((range) => isWithin(key, range))
}

const NO_KEYS: readonly IndexKey[] = []

/** Numbers sort before strings. */
export function compareKeys(a: IndexKey, b: IndexKey): number {
  if (a === b) return 0
  if (typeof a === 'number') return typeof b === 'number' ? a - b : -1
  if (typeof b === 'number') return 1
  return a < b ? -1 : 1
}

export interface Bound {
  readonly key: IndexKey
  readonly inclusive: boolean
}

/** Keys between two bounds; a missing bound leaves that end open. */
export interface KeyRange {
  readonly min?: Bound
  readonly max?: Bound
}

function isLong(bound: Bound | undefined): bound is Bound & { readonly key: string } {
  return typeof bound?.key === 'string' && bound.key.length > TEXT_UNITS_MAX
}

/** Whether a bound is too long for truncated keys to decide which values are in the range. */
export function exceedsIndex({ min, max }: KeyRange): boolean {
  return isLong(min) || isLong(max)
}

/** Widens a range to include the truncated key of every value in it. */
export function widened(range: KeyRange): KeyRange {
  // Truncating a key never makes it greater, so the upper bound stays.
  if (!isLong(range.min)) return range
  return { ...range, min: { key: range.min.key.slice(0, TEXT.length + TEXT_UNITS_MAX), inclusive: true } }
}

/** Whether a key is below a lower bound. */
export function isBefore(key: IndexKey, min: Bound): boolean {
  const order = compareKeys(key, min.key)
  return order < 0 || (order === 0 && !min.inclusive)
}

/** Whether a key is above an upper bound. */
export function isBeyond(key: IndexKey, max: Bound): boolean {
  const order = compareKeys(key, max.key)
  return order > 0 || (order === 0 && !max.inclusive)
}

export function isWithin(key: IndexKey, { min, max }: KeyRange): boolean {
  return (min === undefined || !isBefore(key, min)) && (max === undefined || !isBeyond(key, max))
}
