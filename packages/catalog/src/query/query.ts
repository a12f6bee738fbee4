/** Runs a query over snapshots and images, and returns one page of matches. */
import type { JsonValue } from '@joinery/core'
import { type Entry, type EntryPlace, type Expression, type SearchPage, searchTables } from '@joinery/query'
import type { CatalogLimits } from '../limits.ts'
import { type EntryKey, type Kind, kinds } from '../model/kinds.ts'
import { readCursor, writeCursor } from './cursor.ts'
import { parseQuery, refusing } from './parse.ts'
import type { Table } from './table.ts'

/** The filter, order and page of a catalog search. */
export interface QueryRequest {
  /** Default: both kinds. */
  readonly kind?: Kind | undefined
  /** A filter in the catalog's query language. Default: all entries. */
  readonly q?: string | undefined
  /** The field to sort by, or `id`. Prefix with `-` for descending order. Entries without the field come last. */
  readonly sort?: string | undefined
  /** Sort ids in natural order (`snap2` before `snap10`) instead of code unit order. */
  readonly natural?: boolean | undefined
  /** The maximum number of entries on the page. */
  readonly limit?: number | undefined
  /** The `cursor` of the previous page. */
  readonly cursor?: string | undefined
  /** The metadata fields to return. Default: all. */
  readonly fields?: readonly string[] | undefined
}

/** A catalog entry with its metadata. */
export interface QueryItem extends EntryKey {
  /** The winning value of each field. */
  readonly metadata: Readonly<Record<string, JsonValue>>
}

/** One page of search results. */
export interface QueryPage {
  /** The matching entries, in the requested order. */
  readonly items: readonly QueryItem[]
  /** Absent on the last page. */
  readonly cursor?: string
}

/** Returns one page of matching entries. Throws `CATALOG_QUERY_INVALID`, `CATALOG_CURSOR_INVALID`. */
export function runQuery(table: Table, request: QueryRequest, limits: CatalogLimits): QueryPage {
  const { kind, q = '', sort, natural, limit, fields } = request
  const expression = parseQuery(q, limits)
  const after = placeAfter(request)
  const { items, last } =
    byId(table, onlyId(expression), request) ??
    refusing(() => searchTables(table.of(kind), { expression, sort, natural, limit, after, limits }))
  const shown = items.map((item) => itemOf(item.table as Kind, item, fields))
  return last === undefined ? { items: shown } : { items: shown, cursor: cursorAt(last, request) }
}

/** Returns the id that a query asks for, if it asks for nothing else. */
export function onlyId(expression: Expression | undefined): string | undefined {
  if (expression?.type !== 'id') return undefined
  const { min, max } = expression.range
  return min?.inclusive && max?.inclusive && min.key === max.key ? String(min.key) : undefined
}

/** Answers a query for one id from its shard alone. Returns undefined if the query needs a search. */
function byId(table: Table, id: string | undefined, request: QueryRequest): SearchPage | undefined {
  const { kind, cursor, limit = 1 } = request
  if (id === undefined || cursor !== undefined || limit < 1) return undefined
  const items: SearchPage['items'][number][] = []
  for (const each of kind === undefined ? kinds : [kind]) {
    const fields = table.ofKind[each].get(id)
    if (fields !== undefined) items.push({ id, fields, table: each })
  }
  return items.length > 1 ? undefined : { items }
}

/** Returns the place of a request's cursor. Throws `CATALOG_CURSOR_INVALID`. */
export function placeAfter(request: QueryRequest): EntryPlace | undefined {
  if (request.cursor === undefined) return undefined
  const { key, kind, id } = readCursor(request.cursor, request)
  return { key, table: kind, id }
}

export function cursorAt({ key, table, id }: EntryPlace, request: QueryRequest): string {
  return writeCursor({ key, kind: table as Kind, id }, request)
}

export function itemOf(kind: Kind, { id, fields }: Entry, wanted: readonly string[] | undefined): QueryItem {
  return { kind, id, metadata: wanted === undefined ? fields : only(wanted, fields) }
}

function only(fields: readonly string[], metadata: QueryItem['metadata']): QueryItem['metadata'] {
  const shown = fields.filter((field) => Object.hasOwn(metadata, field)).map((field) => [field, metadata[field]])
  return Object.fromEntries(shown) as QueryItem['metadata']
}
