/** Structured query filters: conditions on fields, written as plain JSON. */
import type { EntryFields } from './entry.ts'
import { QueryError } from './errors.ts'
import type { Expression } from './expression.ts'
import { isImpossibleDate, type KeyRange } from './index-key.ts'
import type { Operator } from './lexer.ts'
import { beginningWith, idRangeOf, rangesEqualTo, rangesOf, textsAndDatesLike } from './literals.ts'
import { type ParseLimits, parseQuery } from './parse.ts'

type Scalar = string | number | boolean | null

/** Comparisons that must all hold. Numbers, ISO 8601 dates and other strings match only values of the same type. */
export interface Comparison {
  /** The field has none of these values. */
  readonly not?: Scalar | readonly Scalar[]
  /** Greater than, or later than, this value. */
  readonly after?: string | number
  /** Less than, or earlier than, this value. */
  readonly before?: string | number
  /** Like `after`, but inclusive. */
  readonly from?: string | number
  /** Like `before`, but inclusive. A date without a time includes the whole day. */
  readonly to?: string | number
  /** The field is a string with this prefix. */
  readonly startsWith?: string
  /** Whether the entry has the field. */
  readonly exists?: boolean
}

/** A value to match, an array of alternatives, or a comparison. Strings are compared case-insensitively. */
export type Condition = Scalar | readonly Scalar[] | Comparison

/** Conditions on fields, all of which must hold. `id` always refers to the entry id. */
export type Conditions<Fields extends object = EntryFields> = { readonly [Field in keyof Fields | 'id']?: Condition }

/** A filter: a conditions object, a text query, or an array of these that must all match. */
export type Where<Fields extends object = EntryFields> =
  string | Conditions<Fields> | readonly (string | Conditions<Fields>)[]

/** Compiles an untrusted filter. Returns undefined if it matches everything. Throws `QUERY_INVALID`. */
export function expressionOf(where: unknown, limits: ParseLimits): Expression | undefined {
  const parts = (Array.isArray(where) ? where : [where]).flatMap((each: unknown) => {
    if (typeof each !== 'string') return each === undefined ? [] : conditionsOf(each)
    return parseQuery(each, limits) ?? []
  })
  if (parts.length > limits.queryTermsMax) refuse(`it has more than ${limits.queryTermsMax} terms`)
  return parts.length > 1 ? { type: 'and', parts } : parts[0]
}

function conditionsOf(conditions: unknown): Expression[] {
  if (typeof conditions !== 'object' || conditions === null) refuse('expected a string or an object')
  return Object.entries(conditions).flatMap(([field, condition]: [string, unknown]) =>
    condition === undefined ? [] : conditionOf(field, condition),
  )
}

function conditionOf(field: string, condition: unknown): Expression[] {
  if (typeof condition !== 'object' || condition === null || Array.isArray(condition)) {
    return [anyOf(field, condition)]
  }
  return Object.entries(condition).map(([name, value]) => comparisonOf(field, name, value))
}

function comparisonOf(field: string, name: string, value: unknown): Expression {
  const operator = OPERATORS.get(name)
  if (operator !== undefined) {
    if (typeof value !== 'string' && typeof value !== 'number') refuse(`${name} of ${field} needs text or a number`)
    return compared(field, operator, value)
  }
  switch (name) {
    case 'not':
      return { type: 'not', part: anyOf(field, value) }
    case 'startsWith':
      if (typeof value !== 'string') refuse(`startsWith on ${field} must be a string`)
      return inRanges(field, field === 'id' ? [beginningWith(value)] : textsAndDatesLike(value))
    case 'exists': {
      const part: Expression = field === 'id' ? inRanges(field, [{}]) : { type: 'has', field }
      return value === false ? { type: 'not', part } : part
    }
    default:
      return refuse(`unknown comparison ${JSON.stringify(name)} on field ${field}`)
  }
}

const OPERATORS: ReadonlyMap<string, Operator> = new Map([
  ['after', '>'],
  ['before', '<'],
  ['from', '>='],
  ['to', '<='],
])

function compared(field: string, operator: Operator, value: string | number): Expression {
  const text = String(value)
  if (field === 'id') return inRanges(field, [idRangeOf(operator, text, true) ?? {}])
  if (isImpossibleDate(text)) refuse(`${text} is not a date`)
  return inRanges(field, rangesOf(operator, text, typeof value === 'string') ?? [])
}

function anyOf(field: string, values: unknown): Expression {
  const ranges = (Array.isArray(values) ? values : [values]).flatMap((value: unknown) => {
    if (!isScalar(value)) refuse(`${field} can only be compared with a string, number, boolean or null`)
    return field === 'id' ? (idRangeOf(':', String(value), true) ?? []) : rangesEqualTo(value)
  })
  return inRanges(field, ranges)
}

function isScalar(value: unknown): value is Scalar {
  return value === null || ['string', 'boolean'].includes(typeof value) || Number.isFinite(value)
}

function inRanges(field: string, ranges: readonly KeyRange[]): Expression {
  if (field !== 'id') return { type: 'field', field, ranges }
  return { type: 'or', parts: ranges.map((range) => ({ type: 'id', range })) }
}

function refuse(what: string): never {
  throw new QueryError('QUERY_INVALID', `the query is invalid: ${what}`)
}
