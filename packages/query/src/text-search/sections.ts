/**
 * A table of documents with their texts. Changed documents move to a new section, so that packing them costs nothing
 * for the unchanged ones. A section that has lost most of its entries is dissolved.
 */
import { combineSections } from '../combined/combine.ts'
import type { Entry, EntryFields } from '../entry.ts'
import { pack } from '../packed/pack.ts'
import { IndexedTable, packedPartsOf } from '../table.ts'
import { PackedTexts } from './packed-texts.ts'
import { indexWordsOf, type Texts } from './ranking.ts'

/** Larger sections repeat fewer words, but take longer to pack, which cannot be interrupted. */
const SECTION_ENTRIES = 512
/** Combining takes time in proportion to all sections, so it waits until this share of them is searched separately. */
const SEPARATE_SHARE = 1 / 16
const SEPARATE_MIN = 4

export class SectionedTable {
  readonly table: IndexedTable
  /** The texts stay outside the table, whose packed columns would sort and index them as values. */
  readonly #packed = new Map<number, PackedTexts>()
  /** For each packed document, its section times `SECTION_ENTRIES` plus its index there. */
  readonly #places = new Map<string, number>()
  readonly #unpacked = new Map<string, Texts>()
  /** The words of unpacked entries, so that the next edit changes only the differences in the index. */
  readonly #words = new WeakMap<EntryFields, ReadonlySet<string>>()
  #open = 0

  constructor() {
    this.table = new IndexedTable({ sectionOf: (id) => `${this.#sectionOf(id)}` }, (entry) => {
      const words = this.#wordsOf(entry)
      this.#words.set(entry.fields, words)
      return words
    })
  }

  textsOf(id: string): Texts | undefined {
    const place = this.#places.get(id)
    if (place === undefined) return this.#unpacked.get(id)
    return this.#packed.get(this.#sectionOf(id))?.at(place % SECTION_ENTRIES)
  }

  set(id: string, fields: EntryFields, texts: Texts): void {
    if (this.#places.has(id)) this.delete(id)
    this.#unpacked.set(id, texts)
    // The copy tells the versions of an entry apart in `#words`.
    this.table.set(id, { ...fields })
    if (this.#unpacked.size === SECTION_ENTRIES) this.#pack()
  }

  delete(id: string): boolean {
    this.table.delete(id)
    return this.#places.delete(id) || this.#unpacked.delete(id)
  }

  #sectionOf(id: string): number {
    const place = this.#places.get(id)
    return place === undefined ? this.#open : Math.floor(place / SECTION_ENTRIES)
  }

  #wordsOf({ id, fields }: Entry): ReadonlySet<string> {
    return this.#words.get(fields) ?? indexWordsOf(this.#unpacked.get(id) as Texts)
  }

  #pack(): void {
    const section = `${this.#open}`
    // `table.pack` would remember the words of each entry, and so carry them through garbage collections.
    const packed = pack(this.table.entries(section), (entry) => this.#wordsOf(entry))
    this.table.open(packed, section)
    this.#packed.set(this.#open, new PackedTexts([...this.#unpacked.values()]))
    for (const [i, id] of [...this.#unpacked.keys()].entries()) this.#places.set(id, this.#open * SECTION_ENTRIES + i)
    this.#unpacked.clear()
    this.#open += 1
    const sparse = [...this.#packed.keys()].find((each) => this.table.sizeOf(`${each}`) < SECTION_ENTRIES / 2)
    if (sparse !== undefined) this.#dissolve(sparse)
  }

  /** Replacing a section also drops the unpacked entries that were once in it, so there must be none. */
  #dissolve(section: number): void {
    const rest = [...this.table.entries(`${section}`)]
    this.table.fill([], `${section}`)
    for (const { id, fields } of rest) this.set(id, fields, this.textsOf(id) as Texts)
    this.#packed.delete(section)
  }

  /** Combines the indexes of the sections if that is worthwhile, in steps of about a millisecond. */
  *tidy(): Generator<void> {
    const separate = packedPartsOf(this.table).searched.length
    if (separate > Math.max(SEPARATE_MIN, this.#packed.size * SEPARATE_SHARE)) yield* combineSections(this.table)
  }
}
