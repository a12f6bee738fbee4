/**
 * Searches a sharded catalog. Each owner reads a stretch of its matches and reports where it has stopped. The merged
 * result is certain up to the earliest of those places, and the next round continues from there.
 */
import type { EntryPlace } from '@joinery/query'
import { comparePlaces, matchTables } from '@joinery/query/internal'
import type { CatalogLimits } from '../limits.ts'
import type { Kind } from '../model/kinds.ts'
import { documentOf, shardOf } from '../model/shards.ts'
import { parseQuery, refusing } from '../query/parse.ts'
import { cursorAt, itemOf, placeAfter, type QueryItem, type QueryPage, type QueryRequest } from '../query/query.ts'
import type { Table } from '../query/table.ts'

export interface Search extends Omit<QueryRequest, 'cursor' | 'limit'> {
  readonly after?: EntryPlace | undefined
  /** The number of matches that are wanted from all owners together. */
  readonly count: number
  /** Whether an owner may stop at about its share of them. */
  readonly isEstimated: boolean
}

interface Found {
  readonly place: EntryPlace
  readonly metadata: QueryItem['metadata']
}

/** A match as it is sent. The sort key is omitted if it is the id. */
type Sent = readonly [kind: Kind, id: string, metadata: Found['metadata'], key?: EntryPlace['key']]

export interface Stretch {
  readonly found: readonly Sent[]
  /** The last match that was read. Absent if there are no more. */
  readonly end?: EntryPlace | undefined
}

export interface Owned {
  readonly table: Table
  readonly limits: CatalogLimits
  /** The fraction of all shards that the table has. */
  readonly share: number
}

/** Returns the matches in some documents. Those in other documents are read too, since all share their indexes. */
export function readStretch({ table, limits, share }: Owned, search: Search, documents: readonly string[]): Stretch {
  const { kind, q = '', sort, natural, after, fields, isEstimated } = search
  const wanted = Math.min(search.count, limits.queryLimitMax + 1)
  const count = isEstimated ? Math.min(wanted, likelyMaximum(wanted, share) + 1) : wanted
  const expression = parseQuery(q, limits)
  const matches = refusing(() => matchTables(table.of(kind), { expression, sort, natural, after, limits, count }))
  const asked = new Set(documents)
  const found: Sent[] = []
  for (const match of matches) {
    const { key, id } = match.place
    const of = match.table as Kind
    if (!asked.has(documentOf(shardOf({ kind: of, id })))) continue
    const { metadata } = itemOf(of, match.entry(), fields)
    found.push(key === id ? [of, id, metadata] : [of, id, metadata, key])
  }
  return { found, end: matches[count - 1]?.place }
}

/** An owner's part of the matches is binomial. Under 1 % exceed the mean by 2.5 standard deviations. */
function likelyMaximum(wanted: number, share: number): number {
  const mean = wanted * share
  return Math.ceil(mean + 2.5 * Math.sqrt(mean * (1 - share)))
}

/** @param read returns the stretch of each owner. */
export async function mergeStretches(
  request: QueryRequest,
  limits: CatalogLimits,
  read: (search: Search) => Promise<readonly Stretch[]>,
): Promise<QueryPage> {
  const { kind, q, sort, natural, fields, limit = limits.queryLimitDefault } = request
  const size = Math.max(0, Math.min(limit, limits.queryLimitMax))
  const isDescending = sort?.startsWith('-') ?? false
  const compare = (a: EntryPlace, b: EntryPlace): number => comparePlaces(a, b, isDescending)
  const matches: Found[] = []
  let after = placeAfter(request)
  let isEstimated = true
  do {
    // One further match shows whether there is another page.
    const count = size + 1 - matches.length
    const stretches = await read({ kind, q, sort, natural, fields, after, count, isEstimated })
    const [end] = stretches.flatMap((stretch) => stretch.end ?? []).sort(compare)
    const certain: Found[] = []
    for (const { found } of stretches) {
      for (const [table, id, metadata, key = id] of found) {
        const place = { key, id, table }
        if (end !== undefined && compare(place, end) > 0) break
        certain.push({ place, metadata })
      }
    }
    matches.push(...certain.sort((a, b) => compare(a.place, b.place)))
    after = end
    isEstimated = false
  } while (after !== undefined && matches.length <= size)
  const items = matches
    .slice(0, size)
    .map(({ place, metadata }) => ({ kind: place.table as Kind, id: place.id, metadata }))
  const last = matches[size - 1]
  return matches.length <= size || last === undefined ? { items } : { items, cursor: cursorAt(last.place, request) }
}
