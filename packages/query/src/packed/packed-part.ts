/** Immutable packed entries and their indexes. Replacing or deleting an entry only removes it from the `all` set. */
import { firstWhere } from '@joinery/core/internal'
import { Bitset } from '../bitset.ts'
import type { Entry, EntryFields, EntryPlace } from '../entry.ts'
import { type IndexKey, type KeyRange, LISTED, sortKeyOf } from '../index-key.ts'
import { compareIds } from '../natural-order.ts'
import type { Match, Order, Part, WalkOptions } from '../part.ts'
import { Column } from './column.ts'
import { Rows } from './rows.ts'
import { type Numbers, openPacked, type Packed, type PackReader, type Texts } from './sections.ts'
import { spanOf } from './span.ts'
import { walkSorted } from './walk.ts'
import { WordList } from './word-list.ts'

export class PackedPart implements Part {
  /** The original packed data, including entries that have since been deleted. */
  readonly source: Packed
  readonly all: Bitset
  /** Entry ids in natural order. */
  readonly ids: Texts
  /** Entry numbers, sorted by id in code unit order. */
  readonly byUnits: Numbers
  readonly columns: ReadonlyMap<string, Column>
  readonly words: WordList
  readonly #rows: Rows
  #size: number
  #natural: Numbers | undefined

  constructor(source: Packed, reader: PackReader) {
    this.source = source
    this.ids = reader.texts()
    this.all = Bitset.below(this.ids.length)
    this.byUnits = reader.numbers()
    const fields = reader.texts()
    this.columns = new Map(Array.from({ length: fields.length }, (_, i) => [fields.at(i), new Column(reader)]))
    this.#rows = new Rows(this.columns, this.byUnits.buffer, source.texts)
    this.words = new WordList(reader)
    this.#size = this.ids.length
  }

  get size(): number {
    return this.#size
  }

  /** Opens packed data. Returns undefined if the data is damaged or in another format. */
  static open(packed: Packed): PackedPart | undefined {
    const reader = openPacked(packed)
    return reader && new PackedPart(packed, reader)
  }

  entry(n: number): Entry {
    return { id: this.ids.at(n), fields: this.#rows.fieldsOf(n) }
  }

  get(id: string): EntryFields | undefined {
    const n = this.#find(id)
    return n === undefined ? undefined : this.#rows.fieldsOf(n)
  }

  has(id: string): boolean {
    return this.#find(id) !== undefined
  }

  *entries(): Generator<Entry> {
    for (let n = 0; n < this.ids.length; n += 1) if (this.all.has(n)) yield this.entry(n)
  }

  /** Deletes an entry. Returns its number, or undefined if it did not exist. */
  delete(id: string): number | undefined {
    const n = this.#find(id)
    if (n === undefined) return undefined
    this.all.delete(n)
    this.#size -= 1
    return n
  }

  collectWord(word: string, into: Bitset): void {
    this.words.collect(word, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    this.words.collectPrefix(prefix, into)
  }

  collectIds(range: KeyRange, into: Bitset): void {
    const { from, to } = spanOf(range, this.ids.length, (i) => this.ids.at(this.byUnits[i] as number))
    into.addAll(this.byUnits, from, to)
  }

  collectField(field: string, ranges: readonly KeyRange[], into: Bitset): boolean {
    const column = this.columns.get(field)
    for (const range of ranges) column?.collect(range, into)
    return true
  }

  collectExisting(field: string, into: Bitset): boolean {
    this.columns.get(field)?.collectAll(into)
    return true
  }

  keyOf(n: number, field: string): IndexKey | null {
    return sortKeyOf(this.#rows.fieldOf(n, field)) ?? null
  }

  place(n: number, { field, isNatural }: Order, table: string): EntryPlace {
    const id = this.ids.at(n)
    if (field !== undefined) return { key: this.keyOf(n, field), id, table }
    return { key: isNatural ? LISTED : id, id, table }
  }

  walk(options: WalkOptions): Iterator<Match> | undefined {
    if (!options.among.hasMoreThan(2)) return undefined
    const keyed = this.#sorted(options.order)
    return walkSorted(
      this,
      keyed,
      keyed?.length === this.ids.length ? undefined : () => this.#inNaturalOrder(),
      options,
    )
  }

  /** Returns the entries that have a sort key for the given order, in ascending order. */
  #sorted({ field, isNatural }: Order): Numbers | undefined {
    if (field !== undefined) return this.columns.get(field)?.sorted.entries
    return isNatural ? this.#inNaturalOrder() : this.byUnits
  }

  #inNaturalOrder(): Numbers {
    this.#natural ??= Uint32Array.from({ length: this.ids.length }, (_, n) => n)
    return this.#natural
  }

  #find(id: string): number | undefined {
    const n = firstWhere(this.ids.length, (i) => compareIds(this.ids.at(i), id) >= 0)
    return n < this.ids.length && this.ids.at(n) === id && this.all.has(n) ? n : undefined
  }
}
