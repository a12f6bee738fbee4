/** Many packed parts, searched as one: a term takes one index lookup instead of one per part. */
import { Bitset } from '../bitset.ts'
import type { Entry, EntryPlace } from '../entry.ts'
import type { KeyRange } from '../index-key.ts'
import type { PackedPart } from '../packed/packed-part.ts'
import type { Combined } from '../packed/packed-parts.ts'
import { walkSorted } from '../packed/walk.ts'
import type { Match, Order, WalkOptions } from '../part.ts'
import type { Indexes } from './indexes.ts'

export class CombinedPart implements Combined {
  readonly all: Bitset
  readonly #indexes: Indexes
  /** The combined number of the first entry of each part that is still in use. */
  readonly #offsets = new Map<PackedPart, number>()

  /** Covers the indexed parts that are in `current`: others were replaced while the indexes were being built. */
  constructor(indexes: Indexes, current: ReadonlySet<PackedPart>) {
    this.#indexes = indexes
    this.all = new Bitset(indexes.numbering.limit)
    for (const { part, offset } of indexes.numbering.members) {
      if (!current.has(part)) continue
      this.#offsets.set(part, offset)
      this.all.unite(part.all, offset)
    }
  }

  get isOutdated(): boolean {
    return 2 * this.#offsets.size < this.#indexes.numbering.members.length
  }

  covers(part: PackedPart): boolean {
    return this.#offsets.has(part)
  }

  delete(part: PackedPart, n: number): void {
    const offset = this.#offsets.get(part)
    if (offset !== undefined) this.all.delete(offset + n)
  }

  remove(part: PackedPart): void {
    part.all.each((n) => this.delete(part, n))
    this.#offsets.delete(part)
  }

  entry(n: number): Entry {
    const { part, offset } = this.#indexes.numbering.ownerOf(n)
    return part.entry(n - offset)
  }

  place(n: number, order: Order, table: string): EntryPlace {
    const { part, offset } = this.#indexes.numbering.ownerOf(n)
    return part.place(n - offset, order, table)
  }

  collectWord(word: string, into: Bitset): void {
    this.#indexes.words.collect(word, (other) => other === word, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    this.#indexes.words.collect(prefix, (word) => word.startsWith(prefix), into)
  }

  collectIds(range: KeyRange, into: Bitset): void {
    this.#indexes.ids.collect(range, into)
  }

  collectField(field: string, ranges: readonly KeyRange[], into: Bitset): boolean {
    const index = this.#indexes.fields.get(field)
    for (const range of ranges) {
      index?.keys.collect(range, into)
      for (const { column, offset } of index?.irregular ?? []) column.collectArrays(range, into, offset)
    }
    return true
  }

  collectExisting(field: string, into: Bitset): boolean {
    const index = this.#indexes.fields.get(field)
    index?.keys.collect({}, into)
    for (const { column, offset } of index?.irregular ?? []) column.collectAll(into, offset)
    return true
  }

  walk(options: WalkOptions): Iterator<Match> | undefined {
    const { fields, natural, ids } = this.#indexes
    // Sorting takes longer with more matches, and filling a page from an index with fewer. They are about equal here.
    if (!options.among.hasMoreThan(Math.sqrt(natural.length) / 4)) return undefined
    const { field, isNatural } = options.order
    const keyed = field === undefined ? (isNatural ? natural : ids.entries) : fields.get(field)?.keys.entries
    const rest = keyed?.length === natural.length ? undefined : () => natural
    return this.walkRange(options) ?? walkSorted(this, keyed, rest, options)
  }

  walkRange(options: WalkOptions): Iterator<Match> | undefined {
    const { order, within } = options
    if (within === undefined) return undefined
    if (order.field === undefined) return walkSorted(this, this.#indexes.ids.within(within), undefined, options)
    const index = this.#indexes.fields.get(order.field)
    // An array can match by one element and sort by another.
    return index?.irregular.length === 0 ? walkSorted(this, index.keys.within(within), undefined, options) : undefined
  }
}
