/** The search interface of a table part. A table has one or more parts, each with its own entry numbers and indexes. */
import type { Bitset } from './bitset.ts'
import type { Entry, EntryPlace } from './entry.ts'
import type { KeyRange } from './index-key.ts'

/** How a result is sorted. */
export interface Order {
  /** Undefined to sort by id. */
  readonly field: string | undefined
  readonly isDescending: boolean
  /** Whether sorting by id uses natural order. Ties on a field are always broken in natural id order. */
  readonly isNatural: boolean
}

/** An entry in a sorted result. */
export class Match {
  readonly #part: Part
  readonly #n: number
  readonly #order: Order
  readonly table: string
  #place: EntryPlace | undefined

  /** @param n the entry's number within the part. */
  constructor(part: Part, n: number, { order, table }: WalkOptions) {
    this.#part = part
    this.#n = n
    this.#order = order
    this.table = table
  }

  /** Computed on demand, because matches that all come from one index are never compared. */
  get place(): EntryPlace {
    this.#place ??= this.#part.place(this.#n, this.#order, this.table)
    return this.#place
  }

  entry(): Entry {
    return this.#part.entry(this.#n)
  }
}

export interface WalkOptions {
  /** The table name to record in each `EntryPlace`. */
  readonly table: string
  readonly order: Order
  /** The only entries to visit. */
  readonly among: Bitset
  readonly after: EntryPlace | undefined
  /** The range of the sort field that the query requires, if any. */
  readonly within: KeyRange | undefined
}

export interface Part {
  /** The set of entry numbers in use. */
  readonly all: Bitset
  /** @param n the number of an existing entry. */
  entry(n: number): Entry
  /** Adds the entries that contain `word` to `into`. The other `collect` methods work the same way. */
  collectWord(word: string, into: Bitset): void
  collectPrefix(prefix: string, into: Bitset): void
  collectIds(range: KeyRange, into: Bitset): void
  /** Adds the entries whose field value is in `ranges` to `into`. Returns false if the field has no index. */
  collectField(field: string, ranges: readonly KeyRange[], into: Bitset): boolean
  /** Adds the entries that have the field to `into`. Returns false if no index supports this. */
  collectExisting(field: string, into: Bitset): boolean
  /** Returns the sort position of entry `n` in the table named `table`. */
  place(n: number, order: Order, table: string): EntryPlace
  /** Iterates lazily over entries in order. Returns undefined if the caller must sort them instead. */
  walk(options: WalkOptions): Iterator<Match> | undefined
  /** Like `walk`, but also applies `within` as a filter. Returns undefined if the index cannot do that. */
  walkRange?(options: WalkOptions): Iterator<Match> | undefined
}
