/** Entries in memory, with their indexes. */

import { pushTo } from '@joinery/core/internal'
import { Bitset } from './bitset.ts'
import { comparePlaces, type Entry, type EntryFields, type EntryPlace, fieldOf } from './entry.ts'
import { type IndexKey, isWithin, type KeyRange, keysOf, LISTED, sortKeyOf } from './index-key.ts'
import { compareIds, sortIds } from './natural-order.ts'
import { type IndexPlace, OrderedIndex } from './ordered-index.ts'
import { Match, type Order, type Part, type WalkOptions } from './part.ts'
import { TextIndex } from './text-index.ts'
import type { Analyzer } from './words.ts'

export class MemoryPart implements Part {
  readonly all: Bitset = new Bitset()
  readonly #words = new TextIndex()
  /** An index of ids in code unit order. */
  readonly #ids: OrderedIndex
  /** An index of ids in natural order: all entries have the key `LISTED`, and the id breaks the tie. */
  readonly #listed: OrderedIndex
  readonly #fields: ReadonlyMap<string, OrderedIndex>
  /** The entries that have each indexed field, including values without a key. */
  readonly #having: ReadonlyMap<string, Bitset>
  /** Indexed fields that have held an array, which can match by one element and sort by another. */
  readonly #withArrays = new Set<string>()
  readonly #wordsOf: Analyzer
  readonly #entries: (Entry | undefined)[] = []
  readonly #free: number[] = []
  readonly #numbers = new Map<string, number>()
  /** Whether the indexes have been built. Until then, changes skip index maintenance. */
  #isBuilt = false

  constructor(indexed: readonly string[], wordsOf: Analyzer) {
    this.#wordsOf = wordsOf
    const index = (): OrderedIndex => new OrderedIndex((a, b) => compareIds(this.entry(a).id, this.entry(b).id))
    this.#ids = index()
    this.#listed = index()
    this.#fields = new Map(indexed.map((field) => [field, index()]))
    this.#having = new Map(indexed.map((field) => [field, new Bitset()]))
  }

  get size(): number {
    return this.#numbers.size
  }

  entry(n: number): Entry {
    return this.#entries[n] as Entry
  }

  get(id: string): Entry | undefined {
    const n = this.#numbers.get(id)
    return n === undefined ? undefined : this.#entries[n]
  }

  *entries(): Generator<Entry> {
    for (const entry of this.#entries) if (entry !== undefined) yield entry
  }

  set(id: string, fields: EntryFields): void {
    const n = this.#numbers.get(id) ?? this.#number(id)
    const [before, after] = [this.#entries[n], { id, fields }]
    // Store the entry first, because the indexes read its id from `#entries`.
    this.#entries[n] = after
    this.#reindex(n, before, after)
  }

  delete(id: string): boolean {
    const n = this.#numbers.get(id)
    if (n === undefined) return false
    this.#reindex(n, this.#entries[n], undefined)
    this.#entries[n] = undefined
    this.#numbers.delete(id)
    this.all.delete(n)
    this.#free.push(n)
    return true
  }

  /** Builds the indexes if necessary. A bulk build is several times faster than indexing entries one by one. */
  build(): void {
    if (this.#isBuilt) return
    this.#isBuilt = true
    const ids = [...this.#numbers.keys()]
    const numberOf = (id: string): number => this.#numbers.get(id) as number
    this.#ids.build(new Map(ids.map((id) => [id, [numberOf(id)]])))
    // Sort by id first, so that entries with equal keys end up in id order.
    const numbers = sortIds(ids).map(numberOf)
    this.#listed.build(new Map([[LISTED, numbers]]))
    for (const [field, index] of this.#fields) index.build(this.#groupsOf(numbers, field))
    for (const n of numbers) for (const word of this.#wordsOf(this.entry(n))) this.#words.add(word, n)
  }

  collectWord(word: string, into: Bitset): void {
    this.#words.collect(word, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    this.#words.collectPrefix(prefix, into)
  }

  collectIds(range: KeyRange, into: Bitset): void {
    this.#ids.collect(range, into)
  }

  collectField(field: string, ranges: readonly KeyRange[], into: Bitset): boolean {
    const index = this.#fields.get(field)
    for (const range of ranges) index?.collect(range, into)
    return index !== undefined
  }

  collectExisting(field: string, into: Bitset): boolean {
    const having = this.#having.get(field)
    if (having !== undefined) into.unite(having)
    return having !== undefined
  }

  place(n: number, { field, isNatural }: Order, table: string): EntryPlace {
    const entry = this.entry(n)
    const { id } = entry
    if (field !== undefined) return { key: sortKeyOf(fieldOf(entry, field)) ?? null, id, table }
    return { key: isNatural ? LISTED : id, id, table }
  }

  walk(options: WalkOptions): Iterator<Match> | undefined {
    // Sorting a few matches is faster than finding them in an index.
    const index = options.among.hasMoreThan(Math.sqrt(this.size)) ? this.#indexOf(options.order) : undefined
    return index && this.#walk(index, options)
  }

  walkRange(options: WalkOptions): Iterator<Match> | undefined {
    const { order, within, after } = options
    if (within === undefined || (order.field !== undefined && this.#withArrays.has(order.field))) return undefined
    if (after !== undefined && (after.key === null || !isWithin(after.key, within))) return undefined
    const index = this.#indexOf(order)
    return index && this.#walkRange(index, within, options)
  }

  *#walkRange(index: OrderedIndex, range: KeyRange, options: WalkOptions): Generator<Match> {
    const { table, order, among, after } = options
    const bound = order.isDescending ? range.max : range.min
    // Start on the side of the bound's key from which the walk reaches that key only if it is included.
    const start = bound && { key: bound.key, compare: () => (bound.inclusive === order.isDescending ? 1 : -1) }
    const from = after === undefined ? start : this.#placeOf(after, after.key as IndexKey, table)
    const accepts = (n: number): boolean => among.has(n)
    for (const [n, key] of order.isDescending ? index.walkBack(accepts, from) : index.walk(accepts, from)) {
      if (!isWithin(key, range)) return
      yield new Match(this, n, options)
    }
  }

  /** Walks an index, then the entries that are not in it. */
  *#walk(index: OrderedIndex, options: WalkOptions): Generator<Match> {
    const { table, order, among, after } = options
    const { field, isDescending } = order
    if (after?.key !== null) {
      const from = after && this.#placeOf(after, after.key, table)
      const firstKeyOf = field === undefined ? undefined : this.#firstKeys(field)
      // An entry with several keys is yielded only for its first key.
      const accepts = (n: number, key: IndexKey): boolean =>
        among.has(n) && (firstKeyOf === undefined || firstKeyOf(n) === key)
      const pairs = isDescending ? index.walkBack(accepts, from) : index.walk(accepts, from)
      for (const [n] of pairs) yield new Match(this, n, options)
    }
    if (field === undefined) return
    const from = after?.key === null ? this.#placeOf(after, LISTED, table) : undefined
    const isRest = (n: number): boolean => among.has(n) && keysOf(fieldOf(this.entry(n), field)).length === 0
    for (const [n] of this.#listed.walk(isRest, from)) yield new Match(this, n, options)
  }

  /** Returns a lookup of sort keys. It caches those of arrays, which a walk meets once per element. */
  #firstKeys(field: string): (n: number) => IndexKey | undefined {
    const known = new Map<number, IndexKey | undefined>()
    return (n) => {
      const value = fieldOf(this.entry(n), field)
      if (!Array.isArray(value)) return sortKeyOf(value)
      if (!known.has(n)) known.set(n, sortKeyOf(value))
      return known.get(n)
    }
  }

  /** Converts a result position to the index position after which iteration resumes. */
  #placeOf(place: EntryPlace, key: IndexKey, table: string): IndexPlace {
    const compare = (n: number): number =>
      comparePlaces({ ...place, key: null }, { key: null, id: this.entry(n).id, table }, false)
    return { key, compare }
  }

  #indexOf({ field, isNatural }: Order): OrderedIndex | undefined {
    if (field !== undefined) return this.#fields.get(field)
    return isNatural ? this.#listed : this.#ids
  }

  /** Groups entries by their keys for a field. `numbers` must be sorted by entry id. */
  #groupsOf(numbers: readonly number[], field: string): Map<IndexKey, number[]> {
    const groups = new Map<IndexKey, number[]>()
    for (const n of numbers) {
      for (const key of keysOf(fieldOf(this.entry(n), field))) {
        pushTo(groups, key, n)
      }
    }
    return groups
  }

  #number(id: string): number {
    const n = this.#free.pop() ?? this.#entries.length
    this.#numbers.set(id, n)
    this.all.add(n)
    return n
  }

  #reindex(n: number, before: Entry | undefined, after: Entry | undefined): void {
    for (const [field, having] of this.#having) {
      const value = after && fieldOf(after, field)
      if (Array.isArray(value)) this.#withArrays.add(field)
      if (value === undefined) having.delete(n)
      else having.add(n)
    }
    if (!this.#isBuilt) return
    if (before === undefined) {
      this.#ids.insert((after as Entry).id, n)
      this.#listed.insert(LISTED, n)
    }
    if (after === undefined) {
      this.#ids.delete((before as Entry).id, n)
      this.#listed.delete(LISTED, n)
    }
    for (const [field, index] of this.#fields) {
      const [was, is] = [before && fieldOf(before, field), after && fieldOf(after, field)]
      if (was === is) continue
      for (const key of keysOf(was)) index.delete(key, n)
      for (const key of keysOf(is)) index.insert(key, n)
    }
    const was = before === undefined ? NO_WORDS : this.#wordsOf(before)
    const is = after === undefined ? NO_WORDS : this.#wordsOf(after)
    for (const word of was) if (!is.has(word)) this.#words.delete(word, n)
    for (const word of is) if (!was.has(word)) this.#words.add(word, n)
  }
}

const NO_WORDS: ReadonlySet<string> = new Set()
