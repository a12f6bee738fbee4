/** Runs a query over the parts of one or several tables, and returns one page of the matching entries in order. */
import { firstWhere } from '@joinery/core/internal'
import type { Bitset } from './bitset.ts'
import { comparePlaces, type EntryPlace } from './entry.ts'
import { evaluate } from './evaluate.ts'
import type { Expression } from './expression.ts'
import { foldCase } from './fold-case.ts'
import { exceedsIndex, type KeyRange } from './index-key.ts'
import type { QueryLimits } from './limits.ts'
import { Looks } from './looks.ts'
import { mergeSorted } from './merge.ts'
import { Match, type Order, type Part, type WalkOptions } from './part.ts'
import { textsOf } from './words.ts'

/** A separately indexed part of a table, with the table's name. */
export interface TablePart {
  readonly table: string
  readonly part: Part
  /** The entries to consider. Default: all. */
  readonly entries?: Bitset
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
  const { after, count, limits } = options
  const { expression, accepts } = planOf(options.expression)
  const order = orderOf(options)
  const within = expression && requiredRange(expression, order)
  const isOnlyRange = within !== undefined && expression?.type !== 'and'
  const looks = new Looks(limits)
  const results: Iterator<Match>[] = []
  for (const { table, part, entries = part.all } of parts) {
    const inRange = isOnlyRange ? part.walkRange?.({ table, among: entries, order, after, within }) : undefined
    if (inRange !== undefined) {
      results.push(inRange)
      continue
    }
    const among = expression === undefined ? entries : evaluate(expression, part, entries, looks)
    if (among.isEmpty) continue
    const walk = { table, among, order, after, within }
    const matches = part.walk(walk)
    if (matches === undefined) results.push(sorted(part, walk, count, accepts))
    else results.push(accepts === undefined ? matches : filtered(matches, accepts))
  }
  return mergeSorted(results, count, order.isDescending)
}

type Accepts = (match: Match) => boolean

/** If a query ends in a phrase, selects by its words and leaves the text to `accepts`, until the page is full. */
function planOf(expression: Expression | undefined): { expression: Expression | undefined; accepts?: Accepts } {
  if (expression?.type !== 'and' && expression?.type !== 'phrase') return { expression }
  const terms = expression.type === 'and' ? expression.parts : [expression]
  // Only the last term can wait: an earlier one narrows the scans that follow, which count toward the limit.
  const phrase = terms.at(-1)
  if (phrase?.type !== 'phrase') return { expression }
  const parts = terms.map((term): Expression => (term === phrase ? { type: 'words', words: phrase.words } : term))
  const accepts: Accepts = (match) => textsOf(match.entry()).some((text) => foldCase(text).includes(phrase.text))
  return { expression: { type: 'and', parts }, accepts }
}

function* filtered(matches: Iterator<Match>, accepts: Accepts): Generator<Match> {
  for (let next = matches.next(); !next.done; next = matches.next()) if (accepts(next.value)) yield next.value
}

/** Returns a range that the expression requires of the sort key. */
function requiredRange(expression: Expression, order: Order): KeyRange | undefined {
  switch (expression.type) {
    case 'and':
      return expression.parts.map((part) => requiredRange(part, order)).find((range) => range !== undefined)
    case 'id':
      return order.field === undefined && !order.isNatural ? expression.range : undefined
    case 'field':
      if (expression.ranges.some(exceedsIndex)) return undefined
      return expression.field === order.field && expression.ranges.length === 1 ? expression.ranges[0] : undefined
    default:
      return undefined
  }
}

function orderOf({ sort = 'id', natural = false }: SearchOptions): Order {
  const isDescending = sort.startsWith('-')
  const name = isDescending ? sort.slice(1) : sort
  return { field: name === 'id' ? undefined : name, isDescending, isNatural: natural }
}

/** Scans all matches and returns the first `count` in sort order. */
function sorted(part: Part, options: WalkOptions, count: number, accepts: Accepts | undefined): Iterator<Match> {
  const { order, among, after } = options
  const { isDescending } = order
  const kept: Match[] = []
  among.each((n) => {
    const match = new Match(part, n, options)
    const { place } = match
    if (after !== undefined && comparePlaces(place, after, isDescending) <= 0) return
    const last = kept[count - 1]
    if (last !== undefined && comparePlaces(place, last.place, isDescending) > 0) return
    if (accepts?.(match) === false) return
    const from = firstWhere(kept.length, (i) => comparePlaces((kept[i] as Match).place, place, isDescending) >= 0)
    kept.splice(from, 0, match)
    if (kept.length > count) kept.pop()
  })
  return kept.values()
}
