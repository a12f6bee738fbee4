/**
 * A list query filters the documents with a given id prefix and selects some of their fields. It is sent as JSON, in
 * frames and URLs.
 */

import type { JsonValue } from '@joinery/core'
import { truncate } from '@joinery/core/internal'
import { SessionRefusal } from '../session/wire/refusal.ts'
import { listLimits } from './limits.ts'

/** Maximum length of `locale`. Well above that of a language tag with all collation options. */
const LOCALE_UNITS_MAX = 128

/** The value of a field in a document list. */
export type PlainValue = string | number | boolean | null

/** Also the elements of a set, of an array, or of a path that leads through one. */
export type ListedValue = PlainValue | readonly PlainValue[]

/** The fields, filter and order of a document list that a client subscribes to. */
export interface ListQuery {
  /** Root fields to select, each with the default value for an unset field, such as 0 for a counter. */
  readonly fields: Readonly<Record<string, PlainValue>>
  /** A filter in the syntax of `@joinery/query`. Default: all documents. */
  readonly where?: JsonValue
  /** The field to sort by, or `id`. Prefix it with `-` for descending order. Default: `id`. */
  readonly sort?: string
  /** The locale for sorting strings. By default, they are sorted by code unit, ignoring case. */
  readonly locale?: string
  /** Maximum number of documents. Default: no limit. */
  readonly limit?: number
  /**
   * Asks for each document's type, incarnation, version and time of change instead of fields. Only `dated` makes the
   * server look up the times.
   */
  readonly revisions?: 'dated' | 'undated'
  /** Whether the client accepts arrays as values. Otherwise it gets null for them. */
  readonly arrays?: boolean
  /** Selects and ranks the documents by text that a person has typed. Without `in`, all fields are searched. */
  readonly search?: { readonly text: string; readonly in?: readonly string[] }
}

/** Values of one document, in the order of the query's fields. */
export type ListValues<Value extends ListedValue = PlainValue> = readonly Value[]

/**
 * Serializes a query. Servers ignore unknown properties, so the locale is nested in `sort`: a server without locale
 * support then refuses the query instead of returning a different order.
 */
export function writeListQuery({ locale, ...query }: ListQuery): string {
  return JSON.stringify(locale === undefined ? query : { ...query, sort: { by: query.sort ?? 'id', locale } })
}

/** Parses and validates a list query. Throws a `SessionRefusal` with code `malformed` if it is invalid. */
export function readListQuery(text: string): ListQuery {
  const query = parsed(text)
  if (!isRecord(query)) refuse('a query must be a JSON object')
  const { fields, where, limit } = query
  const known = readFields(fields)
  for (const each of [where].flat()) {
    if (isRecord(each)) for (const name of Object.keys(each)) requireField(known, name)
  }
  const order = readOrder(query.sort)
  if (order.sort !== undefined) requireField(known, order.sort.replace(/^-/, ''))
  if (limit !== undefined && !(Number.isSafeInteger(limit) && (limit as number) > 0)) refuse('`limit` must be positive')
  if (query.search !== undefined) checkSearch(query.search, order)
  const { locale: _, ...others } = query
  return { ...others, fields: known, ...order }
}

function readOrder(sort: unknown): Pick<ListQuery, 'sort' | 'locale'> {
  if (sort === undefined) return {}
  if (typeof sort === 'string') return { sort }
  if (!isRecord(sort) || typeof sort.by !== 'string') refuse('`sort` must be a field name or { by, locale }')
  const { by, locale } = sort
  if (typeof locale !== 'string' || locale.length > LOCALE_UNITS_MAX) {
    refuse('`locale` must be a language tag such as "en" or "de-CH"')
  }
  return { sort: by, locale }
}

function checkSearch(search: unknown, { locale }: Pick<ListQuery, 'locale'>): void {
  if (!isRecord(search) || typeof search.text !== 'string') refuse('`search` must be an object with a `text`')
  if (locale !== undefined) refuse('a search cannot be sorted by locale')
  const { in: names = [] } = search
  if (!Array.isArray(names) || names.some((name) => typeof name !== 'string')) refuse('`in` must list field names')
  checkNames(names)
}

function checkNames(names: readonly string[]): void {
  const { listFieldsMax, fieldUnitsMax } = listLimits
  if (names.length > listFieldsMax) refuse(`a list can have at most ${listFieldsMax} fields`)
  for (const name of names) {
    if (name === '' || name.length > fieldUnitsMax) refuse(`field names must have 1 to ${fieldUnitsMax} characters`)
  }
}

function requireField(fields: ListQuery['fields'], name: string): void {
  if (name !== 'id' && !Object.hasOwn(fields, name)) refuse(`the list has no field "${truncate(name, 64)}"`)
}

function readFields(fields: unknown): ListQuery['fields'] {
  if (!isRecord(fields)) refuse('`fields` must be an object that maps field names to their default values')
  checkNames(Object.keys(fields))
  for (const [name, empty] of Object.entries(fields)) {
    if (!isPlain(empty)) refuse(`the default value of "${name}" must be a string, number, boolean or null`)
  }
  return fields as ListQuery['fields']
}

function isPlain(value: unknown): value is PlainValue {
  return value === null || ['string', 'number', 'boolean'].includes(typeof value)
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // Discard the parser's message: it could quote the query, which must stay out of logs.
    return refuse('the query is not valid JSON')
  }
}

function refuse(message: string): never {
  throw new SessionRefusal('malformed', message)
}
