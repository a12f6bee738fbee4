/** Immutable packed entries and their indexes. Replacing or deleting an entry only removes it from the `all` set. */
import type { JsonValue } from '@joinery/core'
import { firstWhere } from '@joinery/core/internal'
import { Bitset } from '../bitset.ts'
import { comparePlaces, type Entry, type EntryFields, type EntryPlace } from '../entry.ts'
import { isBefore, isBeyond, type KeyRange, LISTED } from '../index-key.ts'
import { compareIds } from '../natural-order.ts'
import type { Match, Order, Part, WalkOptions } from '../part.ts'
import { Column } from './column.ts'
import { type Numbers, openPacked, type Packed, type PackReader, type Texts } from './sections.ts'
import { WordList } from './word-list.ts'

export class PackedPart implements Part {
  /** The original packed data, including entries that have since been deleted. */
  readonly source: Packed
  readonly all: Bitset
  /** Entry ids in natural order. */
  readonly #ids: Texts
  /** Entry numbers, sorted by id in code unit order. */
  readonly #byUnits: Numbers
  readonly #columns: ReadonlyMap<string, Column>
  readonly #words: WordList
  #size: number
  #natural: Numbers | undefined

  constructor(source: Packed, reader: PackReader) {
    this.source = source
    this.#ids = reader.texts()
    this.all = Bitset.below(this.#ids.length)
    this.#byUnits = reader.numbers()
    const fields = reader.texts()
    this.#columns = new Map(Array.from({ length: fields.length }, (_, i) => [fields.at(i), new Column(reader)]))
    this.#words = new WordList(reader)
    this.#size = this.#ids.length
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
    const fields: Record<string, JsonValue> = {}
    for (const [field, column] of this.#columns) {
      const value = column.value(n)
      if (value === undefined) continue
      if (field !== '__proto__') fields[field] = value
      else Object.defineProperty(fields, field, { value, enumerable: true, configurable: true, writable: true })
    }
    return { id: this.#ids.at(n), fields }
  }

  get(id: string): EntryFields | undefined {
    const n = this.#find(id)
    return n === undefined ? undefined : this.entry(n).fields
  }

  has(id: string): boolean {
    return this.#find(id) !== undefined
  }

  *entries(): Generator<Entry> {
    for (let n = 0; n < this.#ids.length; n += 1) if (this.all.has(n)) yield this.entry(n)
  }

  /** Deletes an entry. Returns whether it existed. */
  delete(id: string): boolean {
    const n = this.#find(id)
    if (n === undefined) return false
    this.all.delete(n)
    this.#size -= 1
    return true
  }

  collectWord(word: string, into: Bitset): void {
    this.#words.collect(word, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    this.#words.collectPrefix(prefix, into)
  }

  collectIds({ min, max }: KeyRange, into: Bitset): void {
    const idAt = (i: number): string => this.#ids.at(this.#byUnits[i] as number)
    const from = min === undefined ? 0 : firstWhere(this.#ids.length, (i) => !isBefore(idAt(i), min))
    const to = max === undefined ? this.#ids.length : firstWhere(this.#ids.length, (i) => isBeyond(idAt(i), max))
    if (from < to) into.addAll(this.#byUnits.subarray(from, to))
  }

  collectField(field: string, ranges: readonly KeyRange[], into: Bitset): boolean {
    const column = this.#columns.get(field)
    for (const range of ranges) column?.collect(range, into)
    return true
  }

  collectExisting(field: string, into: Bitset): boolean {
    this.#columns.get(field)?.collectAll(into)
    return true
  }

  place(n: number, { field, isNatural }: Order, table: string): EntryPlace {
    const id = this.#ids.at(n)
    if (field !== undefined) return { key: this.#columns.get(field)?.keyOf(n) ?? null, id, table }
    return { key: isNatural ? LISTED : id, id, table }
  }

  *walk({ table, order, among, after }: WalkOptions): Generator<Match> {
    const { isDescending, field } = order
    const matchOf = (n: number): Match => ({ place: this.place(n, order, table), part: this, n })
    if (after?.key !== null) {
      const sorted = this.#sorted(order)
      const { length } = sorted
      const compare = (i: number): number =>
        after === undefined ? 1 : comparePlaces(this.place(sorted[i] as number, order, table), after, false)
      if (isDescending) {
        const end = after === undefined ? length : firstWhere(length, (i) => compare(i) >= 0)
        for (let i = end - 1; i >= 0; i -= 1) if (among.has(sorted[i] as number)) yield matchOf(sorted[i] as number)
      } else {
        const from = after === undefined ? 0 : firstWhere(length, (i) => compare(i) > 0)
        for (let i = from; i < length; i += 1) if (among.has(sorted[i] as number)) yield matchOf(sorted[i] as number)
      }
    }
    if (field === undefined) return
    const column = this.#columns.get(field)
    for (let n = 0; n < this.#ids.length; n += 1) {
      if (!among.has(n) || column?.isKeyed(n)) continue
      const match = matchOf(n)
      if (after?.key !== null || comparePlaces(match.place, after, false) > 0) yield match
    }
  }

  /** Returns the entries that have a sort key for the given order, in ascending order. */
  #sorted({ field, isNatural }: Order): Numbers {
    if (field !== undefined) return this.#columns.get(field)?.sorted.entries ?? NONE
    if (!isNatural) return this.#byUnits
    this.#natural ??= Uint32Array.from({ length: this.#ids.length }, (_, n) => n)
    return this.#natural
  }

  #find(id: string): number | undefined {
    const n = firstWhere(this.#ids.length, (i) => compareIds(this.#ids.at(i), id) >= 0)
    return n < this.#ids.length && this.#ids.at(n) === id && this.all.has(n) ? n : undefined
  }
}

const NONE = new Uint8Array(0)
