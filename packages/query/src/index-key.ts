/**
 * The keys by which values are compared and sorted: numbers, then null, false, true, dates, and other texts. An array has a key for each of its
 * elements, an object has none. Text ignores case. Text in the form of an ISO 8601 date is a date.
 */
import type { JsonValue } from '@joinery/core'

/** A number, or text whose first letter is the type. */
export type IndexKey = number | string

/** The common key of all entries, where they are sorted by id only. */
export const LISTED: IndexKey = 0

export const NULL_KEY = 'a'
const FALSE_KEY = 'b0'
const TRUE_KEY = 'b1'
const DATE = 'd'
const TEXT = 't'
/** Sort after all dates, and after all texts. */
export const AFTER_DATES = 'e'
export const AFTER_TEXTS = 'u'
/** Only the beginning of a text is compared. */
const TEXT_UNITS_MAX = 256
/** Further elements of an array have no keys. */
const ELEMENTS_MAX = 64

const ISO = /^(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}(?::\d{2}(?:\.\d{1,9})?)?)(Z|[+-]\d{2}:\d{2})?)?$/

/** Milliseconds since 1970, in UTC unless the text has a time zone. Undefined for other text. */
export function parseDate(text: string): number | undefined {
  if (text.length < 10 || text.length > 40 || text.charCodeAt(4) !== 0x2d) return undefined
  const [, day, time = '00:00', zone = 'Z'] = ISO.exec(text) ?? []
  if (day === undefined) return undefined
  const ms = Date.parse(`${day}T${time}${zone}`)
  return Number.isNaN(ms) ? undefined : ms
}

export function dateKey(ms: number): IndexKey {
  const year = new Date(ms).getUTCFullYear()
  // Years with another number of digits would not sort correctly.
  return year >= 0 && year <= 9999 ? DATE + new Date(ms).toISOString() : DATE + (ms < 0 ? '' : '9999-99')
}

/** The common prefix of the keys of dates with this prefix, in UTC. */
export function datePrefixKey(prefix: string): string {
  return DATE + prefix.toUpperCase()
}

export function textKey(text: string): string {
  return TEXT + text.slice(0, TEXT_UNITS_MAX).toLowerCase()
}

/** The key of a text with its case, for a collation. */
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
function scalarKey(value: JsonValue): IndexKey | undefined {
  switch (typeof value) {
    case 'number':
      return value
    case 'boolean':
      return booleanKey(value)
    case 'string': {
      const ms = parseDate(value)
      return ms === undefined ? textKey(value) : dateTextKey(value, ms)
    }
    default:
      return value === null ? NULL_KEY : undefined
  }
}

/** The length of `2026-01-02T03:04:05.678Z`, which is already a key. */
const CANONICAL_UNITS = 24

function dateTextKey(text: string, ms: number): IndexKey {
  const isCanonical = text.length === CANONICAL_UNITS && text.endsWith('Z') && text[10] === 'T' && text[19] === '.'
  return isCanonical ? DATE + text : dateKey(ms)
}

/** The keys of a value, in ascending order without duplicates. The first determines its place in the sort order. */
export function keysOf(value: JsonValue | undefined): readonly IndexKey[] {
  if (value === undefined) return NO_KEYS
  if (!Array.isArray(value)) {
    const key = scalarKey(value)
    return key === undefined ? NO_KEYS : [key]
  }
  const keys = value.slice(0, ELEMENTS_MAX).map(scalarKey)
  return [...new Set(keys.filter((key) => key !== undefined))].sort(compareKeys)
}

const NO_KEYS: readonly IndexKey[] = []

/** Numbers come before text. */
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
