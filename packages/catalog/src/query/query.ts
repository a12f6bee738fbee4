/** Runs a query over snapshots and images, and returns one page of matches. */
import type { JsonValue } from '@joinery/core'
import { type EntryPlace, type Expression, type SearchPage, searchTables } from '@joinery/query'
import type { CatalogLimits } from '../limits.ts'
import { type EntryKey, type Kind, kinds } from '../model/kinds.ts'
import { type Place, readCursor, writeCursor } from './cursor.ts'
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
  const { kind, q = '', sort, natural, limit, cursor, fields } = request
  const expression = parseQuery(q, limits)
  const after = cursor === undefined ? undefined : placeOf(readCursor(cursor, request))
  const tables = kind === undefined ? table.ofKind : { [kind]: table.ofKind[kind] }
  const { items, last } =
    byId(table, expression, request) ??
    refusing(() => searchTables(tables, { expression, sort, natural, limit, after, limits }))
  const shown = items.map((item) => ({
    kind: item.table as Kind,
    id: item.id,
    metadata: fields === undefined ? item.fields : only(fields, item.fields),
  }))
  if (last === undefined) return { items: shown }
  return { items: shown, cursor: writeCursor({ key: last.key, kind: last.table as Kind, id: last.id }, request) }
}

/** Answers a query for one id from its shard alone. Returns undefined if the query needs a search. */
function byId(table: Table, expression: Expression | undefined, request: QueryRequest): SearchPage | undefined {
  const { kind, cursor, limit = 1 } = request
  if (expression?.type !== 'id' || cursor !== undefined || limit < 1) return undefined
  const { min, max } = expression.range
  if (!min?.inclusive || !max?.inclusive || min.key !== max.key) return undefined
  const id = String(min.key)
  const items: SearchPage['items'][number][] = []
  for (const each of kind === undefined ? kinds : [kind]) {
    const fields = table.ofKind[each].get(id)
    if (fields !== undefined) items.push({ id, fields, table: each })
  }
  return items.length > 1 ? undefined : { items }
}

function placeOf({ key, kind, id }: Place): EntryPlace {
  return { key, table: kind, id }
}

function only(fields: readonly string[], metadata: QueryItem['metadata']): QueryItem['metadata'] {
  const shown = fields.filter((field) => Object.hasOwn(metadata, field)).map((field) => [field, metadata[field]])
  return Object.fromEntries(shown) as QueryItem['metadata']
}
