/** Runs a query over the parts of one or several tables, and returns one page of the matching entries in order. */
import { firstWhere } from '@joinery/core/internal'
import type { Bitset } from './bitset.ts'
import { comparePlaces, type EntryPlace } from './entry.ts'
import { evaluate } from './evaluate.ts'
import type { Expression } from './expression.ts'
import type { QueryLimits } from './limits.ts'
import { Looks } from './looks.ts'
import { mergeSorted } from './merge.ts'
import type { Match, Order, Part, WalkOptions } from './part.ts'

/** The maximum number of matches for which sorting is faster than walking an index to fill a page. */
const SORTED_MAX = 4_096

/** A separately indexed part of a table, with the table's name. */
export interface TablePart {
  readonly table: string
  readonly part: Part
}

export interface SearchOptions {
  /** The filter. Undefined matches all entries. */
  readonly expression: Expression | undefined
  /** The field to sort by, or `id`. Prefix `-` for descending order. */
  readonly sort?: string | undefined
  readonly natural?: boolean | undefined
  /** The last entry of the previous page. */
  readonly after?: EntryPlace | undefined
  readonly count: number
  readonly limits: Pick<QueryLimits, 'queryLooksMax'>
}

/** Throws `QUERY_INVALID`. */
export function firstMatches(parts: readonly TablePart[], options: SearchOptions): Match[] {
  const { expression, after, count, limits } = options
  const order = orderOf(options)
  const looks = new Looks(limits)
  const all = parts.map(({ table, part }) => {
    const among = expression === undefined ? part.all : evaluate(expression, part, part.all, looks)
    return { table, part, among }
  })
  const found = all.filter(({ among }) => !among.isEmpty)
  const isFew = expression !== undefined && !isMoreThan(SORTED_MAX, found)
  const results = found.map(({ part, ...rest }) => {
    const options = { ...rest, order, after, isFew }
    return part.walk(options) ?? sorted(part, options, count)
  })
  return mergeSorted(results, count, order.isDescending)
}

function orderOf({ sort = 'id', natural = false }: SearchOptions): Order {
  const isDescending = sort.startsWith('-')
  const name = isDescending ? sort.slice(1) : sort
  return { field: name === 'id' ? undefined : name, isDescending, isNatural: natural }
}

function isMoreThan(max: number, found: readonly { readonly among: Bitset }[]): boolean {
  let count = 0
  for (const { among } of found) {
    count += among.count
    if (count > max) return true
  }
  return false
}

/** Scans all matches and returns the first `count` in sort order. */
function sorted(part: Part, { table, order, among, after }: WalkOptions, count: number): Iterator<Match> {
  const { isDescending } = order
  const kept: Match[] = []
  among.each((n) => {
    const place = part.place(n, order, table)
    if (after !== undefined && comparePlaces(place, after, isDescending) <= 0) return
    const last = kept[count - 1]
    if (last !== undefined && comparePlaces(place, last.place, isDescending) > 0) return
    const from = firstWhere(kept.length, (i) => comparePlaces((kept[i] as Match).place, place, isDescending) >= 0)
    kept.splice(from, 0, { place, part, n })
    if (kept.length > count) kept.pop()
  })
  return kept.values()
}
