/** Converts the value of a comparison to ranges of keys. */
import { isExactNumber } from '@joinery/core/exact-number'
import {
  AFTER_DATES,
  AFTER_TEXTS,
  type Bound,
  booleanKey,
  dateKey,
  datePrefixKey,
  type IndexKey,
  isImpossibleDate,
  type KeyRange,
  NULL_KEY,
  parseDate,
  textKey,
} from './index-key.ts'
import type { Operator } from './lexer.ts'

const number = /^[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i
const withUnit = /^[-+]?\d*\.?\d+[a-z%]+$/i
const month = /^\d{4}-\d{2}$/
const day = /^\d{4}-\d{2}-\d{2}$/
const DAY_MS = 86_400_000
const ANY = '*'

/** The time range that a date literal covers: a single instant, or a whole day or month. */
interface Instants {
  readonly from: IndexKey
  readonly after: IndexKey
  readonly isSpan: boolean
}

function instantsOf(text: string): Instants | undefined {
  const isMonth = month.test(text)
  const ms = parseDate(isMonth ? `${text}-01` : text)
  if (ms === undefined) return undefined
  const isSpan = isMonth || day.test(text)
  const after = isMonth ? nextMonth(ms) : ms + DAY_MS
  return { from: dateKey(ms), after: dateKey(isSpan ? after : ms), isSpan }
}

function nextMonth(ms: number): number {
  const date = new Date(ms)
  return date.setUTCMonth(date.getUTCMonth() + 1)
}

/** Returns the key ranges that a comparison matches, or undefined if its range literal is invalid. */
export function rangesOf(operator: Operator, text: string, isQuoted: boolean): readonly KeyRange[] | undefined {
  const between = isQuoted || operator !== ':' ? undefined : boundsOf(text)
  if (between !== undefined) return betweenOf(between)
  return operator === ':' ? equalTo(text, isQuoted) : comparedWith(operator, text, isQuoted)
}

function equalTo(text: string, isQuoted: boolean): readonly KeyRange[] {
  const ranges: KeyRange[] = []
  if (!isQuoted) {
    // A number with more digits than a double can hold can only match a string.
    if (number.test(text) && isExactNumber(text)) ranges.push(exactly(Number(text)))
    if (text === 'true' || text === 'false') ranges.push(exactly(booleanKey(text === 'true')))
    if (text === 'null') ranges.push(exactly(NULL_KEY))
  }
  const instants = instantsOf(text)
  if (instants?.isSpan) {
    ranges.push({ min: { key: instants.from, inclusive: true }, max: { key: instants.after, inclusive: false } })
  } else if (instants !== undefined) ranges.push(exactly(instants.from))
  const isPrefix = !isQuoted && text.endsWith(ANY) && text.length > 1
  if (isPrefix) ranges.push(...textsAndDatesLike(text.slice(0, -1)))
  else ranges.push(exactly(textKey(text)))
  return ranges
}

/** Returns the key ranges equal to a typed value from a JSON condition. */
export function rangesEqualTo(value: string | number | boolean | null): readonly KeyRange[] {
  if (typeof value === 'string') return equalTo(value, true)
  return [exactly(value === null ? NULL_KEY : typeof value === 'boolean' ? booleanKey(value) : value)]
}

/** Returns the text and date ranges for a prefix. Both are needed because date-like strings have date keys. */
export function textsAndDatesLike(prefix: string): readonly KeyRange[] {
  return [textKey(prefix), datePrefixKey(prefix)].map((key) => beginningWith(key))
}

function exactly(key: IndexKey): KeyRange {
  return { min: { key, inclusive: true }, max: { key, inclusive: true } }
}

/** Returns the range of keys that start with `prefix`. */
export function beginningWith(prefix: string): KeyRange {
  return { min: { key: prefix, inclusive: true }, max: { key: `${prefix}\uffff`, inclusive: false } }
}

/** Finds an unquoted value that only seems to be a date or a number, or has more digits than a double can hold. */
export function misleadingValue(operator: Operator, text: string): string | undefined {
  const bounds = operator === ':' ? (boundsOf(text) ?? []) : [text]
  return (
    [text, ...bounds].find(isImpossibleDate) ??
    bounds.find((bound) => (number.test(bound) ? !isExactNumber(bound) : withUnit.test(bound)))
  )
}

/** A comparison only matches values of the same type: a number is neither greater nor less than a string. */
function comparedWith(operator: Operator, text: string, isQuoted: boolean): readonly KeyRange[] {
  const isAbove = operator.startsWith('>')
  const inclusive = operator.endsWith('=')
  if (!isQuoted && number.test(text)) {
    const bound = { key: Number(text), inclusive }
    return [isAbove ? { min: bound, max: NUMBERS_END } : { max: bound }]
  }
  const bound = { key: textKey(text), inclusive }
  const texts = isAbove ? { min: bound, max: TEXTS_END } : { min: TEXTS_BEGIN, max: bound }
  const instants = instantsOf(text)
  if (instants === undefined) return [texts]
  const dates = isAbove ? datesAbove(instants, inclusive) : datesBelow(instants, inclusive)
  // Search strings too: a value such as `2026-01` is indexed as a string, since it could be a part number.
  return month.test(text) ? [dates, texts] : [dates]
}

/** Returns the key range for `>` or `>=` on a date. `>2026-01-02` starts on the following day. */
function datesAbove({ from, after, isSpan }: Instants, inclusive: boolean): KeyRange {
  const key = inclusive || !isSpan ? from : after
  return { min: { key, inclusive: inclusive || isSpan }, max: DATES_END }
}

/** Returns the key range for `<` or `<=` on a date. `<=2026-01-02` includes that whole day. */
function datesBelow({ from, after, isSpan }: Instants, inclusive: boolean): KeyRange {
  return { min: DATES_BEGIN, max: { key: inclusive ? after : from, inclusive: inclusive && !isSpan } }
}

const NUMBERS_END = { key: NULL_KEY, inclusive: false }
const DATES_BEGIN = { key: 'd', inclusive: true }
const DATES_END = { key: AFTER_DATES, inclusive: false }
const TEXTS_BEGIN = { key: 't', inclusive: true }
const TEXTS_END = { key: AFTER_TEXTS, inclusive: false }

/** Parses the bounds of an inclusive range, `[a TO b]` or `a..b`. A bound of `*` leaves that end open. */
function boundsOf(text: string): readonly [string, string] | undefined {
  const [, from, to] = /^\[\s*(\S+)\s+TO\s+(\S+)\s*\]$/.exec(text) ?? /^([^.\s]\S*?)\.\.(\S*[^.\s])$/.exec(text) ?? []
  return from === undefined || to === undefined ? undefined : [from, to]
}

function betweenOf([from, to]: readonly [string, string]): readonly KeyRange[] | undefined {
  if (from === ANY && to === ANY) return undefined
  const above = comparedWith('>=', from, false)
  const below = comparedWith('<=', to, false)
  if (to === ANY) return above
  if (from === ANY) return below
  const ranges = above.flatMap(({ min }) =>
    below.filter(({ max }) => isSameType(min, max)).map(({ max }) => rangeOf(min, max)),
  )
  return ranges.length === 0 ? undefined : ranges
}

function isSameType(a: Bound | undefined, b: Bound | undefined): boolean {
  const typeOf = (bound: Bound | undefined) => (typeof bound?.key === 'string' ? bound.key[0] : 'number')
  return typeOf(a) === typeOf(b)
}

function rangeOf(min: Bound | undefined, max: Bound | undefined): KeyRange {
  return { ...(min !== undefined && { min }), ...(max !== undefined && { max }) }
}

/** Returns the id range that a comparison matches, or undefined if invalid. Ids are always compared as text. */
export function idRangeOf(operator: Operator, text: string, isQuoted: boolean): KeyRange | undefined {
  const bound = { key: text, inclusive: operator.endsWith('=') }
  if (operator !== ':') return operator.startsWith('>') ? { min: bound } : { max: bound }
  const between = isQuoted ? undefined : boundsOf(text)
  if (between === undefined) {
    return !isQuoted && text.endsWith(ANY) ? beginningWith(text.slice(0, -1)) : exactly(text)
  }
  const [min, max] = between.map((key) => (key === ANY ? undefined : { key, inclusive: true }))
  return min === undefined && max === undefined ? undefined : rangeOf(min, max)
}
