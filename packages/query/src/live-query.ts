/** A query result that is maintained incrementally: on each change, only the changed entry is matched and sorted. */

import { firstWhere } from '@joinery/core/internal'
import { Collation } from './collation.ts'
import { readCursor, writeCursor } from './cursor.ts'
import { comparePlaces, type EntryFields, type EntryPlace, fieldOf } from './entry.ts'
import type { Expression } from './expression.ts'
import { type IndexKey, keysOf } from './index-key.ts'
import { queryLimits } from './limits.ts'
import { matches } from './matches.ts'
import { compareIds } from './natural-order.ts'
import { expressionOf, type Where } from './where.ts'

export interface LiveQueryOptions<Fields extends object = EntryFields> {
  /** The filter. By default, all entries match. */
  readonly where?: Where<Fields> | undefined
  /** The field to sort by (default `id`). Prefix `-` for descending order. Entries without the field come last. */
  readonly sort?: string | undefined
  /** Locale for sorting strings, such as `de`; digits sort numerically. Default: by code unit, ignoring case. */
  readonly locale?: string | undefined
  /** The maximum number of results. Unlimited by default. */
  readonly limit?: number | undefined
}

export interface LiveItem<Fields extends object = EntryFields> {
  readonly id: string
  readonly fields: Fields
}

interface Match extends EntryPlace {
  /** Reused in every result, so that its identity is stable. */
  readonly item: LiveItem
}

/** If more than this fraction of the matches changed, a full sort is faster than moving each one. */
const MOVED_SHARE_MAX = 1 / 16

export class LiveQuery<Fields extends object = EntryFields> {
  readonly limit: number
  readonly #expression: Expression | undefined
  readonly #field: string
  readonly #isDescending: boolean
  readonly #collation: Collation | undefined
  readonly #matches = new Map<string, Match>()
  #sorted: Match[] = []
  /** Pending additions to and removals from `#sorted`. */
  #added = new Set<Match>()
  #removed = new Set<Match>()
  #items: readonly LiveItem<Fields>[] | undefined

  /** Throws `QUERY_INVALID`. */
  constructor({ where, sort = 'id', locale, limit = Number.POSITIVE_INFINITY }: LiveQueryOptions<Fields> = {}) {
    this.#expression = expressionOf(where, queryLimits)
    this.#isDescending = sort.startsWith('-')
    this.#field = this.#isDescending ? sort.slice(1) : sort
    this.#collation = locale === undefined ? undefined : new Collation(locale)
    this.limit = limit
  }

  /** The number of matching entries, ignoring `limit`. */
  get size(): number {
    return this.#matches.size
  }

  /** Returns the ids of all matching entries, in no particular order. */
  ids(): Iterable<string> {
    return this.#matches.keys()
  }

  /** Returns an entry's fields, or undefined if the entry does not match the query. */
  get(id: string): Fields | undefined {
    return this.#matches.get(id)?.item.fields as Fields | undefined
  }

  /** Whether one matching entry comes before another. False if either entry does not match the query. */
  isBefore(id: string, other: string): boolean {
    const [one, two] = [this.#matches.get(id), this.#matches.get(other)]
    return one !== undefined && two !== undefined && this.#compare(one, two) < 0
  }

  /** Returns a cursor for an entry's current position, valid for `request`. Undefined for a non-matching entry. */
  cursorOf(id: string, request: string): string | undefined {
    const match = this.#matches.get(id)
    return match && writeCursor(match, request)
  }

  /** Returns the number of `items` at or before a cursor's position. Throws `QUERY_CURSOR_INVALID`. */
  countTo(cursor: string, request: string): number {
    const place = readCursor(cursor, request)
    const { length } = this.items
    const at = this.#indexOf(place)
    const found = this.#sorted[at]
    return Math.min(length, found !== undefined && this.#compare(found, place) === 0 ? at + 1 : at)
  }

  /** Adds or replaces an entry. Returns whether the old or the new entry matches the query. */
  set(id: string, fields: Fields): boolean {
    const hasMatched = this.delete(id)
    const item = { id, fields: fields as EntryFields }
    if (this.#expression !== undefined && !matches(this.#expression, item, queryLimits)) return hasMatched
    const match = { item, key: this.#keyOf(item), id, table: '' }
    this.#matches.set(id, match)
    this.#added.add(match)
    this.#items = undefined
    return true
  }

  /** Removes an entry. Returns whether it was among the matches. */
  delete(id: string): boolean {
    const match = this.#matches.get(id)
    if (match === undefined) return false
    this.#matches.delete(id)
    if (!this.#added.delete(match)) this.#removed.add(match)
    this.#items = undefined
    return true
  }

  /** The first `limit` matches, sorted. The array is cached until a match changes. */
  get items(): readonly LiveItem<Fields>[] {
    this.#items ??= this.#read()
    return this.#items
  }

  #read(): readonly LiveItem<Fields>[] {
    const changes = this.#added.size + this.#removed.size
    if (changes > this.#sorted.length * MOVED_SHARE_MAX) {
      this.#sorted = [...this.#matches.values()].sort((a, b) => this.#compare(a, b))
    } else {
      for (const match of this.#removed) this.#sorted.splice(this.#indexOf(match), 1)
      for (const match of this.#added) this.#sorted.splice(this.#indexOf(match), 0, match)
    }
    this.#added = new Set()
    this.#removed = new Set()
    return this.#sorted.slice(0, this.limit).map(({ item }) => item as LiveItem<Fields>)
  }

  #keyOf(item: LiveItem): IndexKey | null {
    const value = this.#field === 'id' ? item.id : fieldOf(item, this.#field)
    if (this.#collation !== undefined) return this.#collation.keyOf(value)
    return this.#field === 'id' ? item.id : (keysOf(value)[0] ?? null)
  }

  #compare(a: EntryPlace, b: EntryPlace): number {
    const order = this.#collation?.compare(a.key, b.key)
    if (order === undefined) return comparePlaces(a, b, this.#isDescending)
    return (order || compareIds(a.id, b.id)) * (this.#isDescending ? -1 : 1)
  }

  /** Returns the index of a match in `#sorted`, or its insertion point. */
  #indexOf(match: EntryPlace): number {
    return firstWhere(this.#sorted.length, (i) => this.#compare(this.#sorted[i] as Match, match) >= 0)
  }
}
