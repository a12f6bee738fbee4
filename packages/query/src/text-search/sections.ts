/**
 * A table whose changed entries move to a new section, so that packing them costs nothing for the unchanged ones. A
 * section that has lost most of its entries is dissolved.
 */
import { combineSections } from '../combined/combine.ts'
import type { EntryFields } from '../entry.ts'
import { IndexedTable, packedPartsOf } from '../table.ts'
import type { Analyzer } from '../words.ts'

const SECTION_ENTRIES = 256
/** Combining takes time in proportion to all sections, so it waits until this share of them is searched separately. */
const SEPARATE_SHARE = 1 / 16
const SEPARATE_MIN = 4

export class SectionedTable {
  readonly table: IndexedTable
  readonly #sectionOf = new Map<string, string>()
  readonly #packed = new Set<string>()
  #open = '0'
  #openSize = 0

  constructor(analyzer: Analyzer) {
    this.table = new IndexedTable({ sectionOf: (id) => this.#sectionOf.get(id) ?? this.#open }, analyzer)
  }

  set(id: string, fields: EntryFields): void {
    if (this.#sectionOf.get(id) === this.#open) this.table.set(id, fields)
    else {
      this.delete(id)
      this.#add(id, fields)
    }
  }

  #add(id: string, fields: EntryFields): void {
    this.#sectionOf.set(id, this.#open)
    this.table.set(id, fields)
    this.#openSize += 1
    if (this.#openSize === SECTION_ENTRIES) this.#pack()
  }

  delete(id: string): void {
    const section = this.#sectionOf.get(id)
    if (section === undefined) return
    this.table.delete(id)
    this.#sectionOf.delete(id)
    if (section === this.#open) this.#openSize -= 1
  }

  #pack(): void {
    this.table.pack(this.#open)
    this.#packed.add(this.#open)
    this.#open = `${Number(this.#open) + 1}`
    this.#openSize = 0
    // Replacing a section also drops the unpacked entries that were once in it. At this moment there are none.
    const sparse = [...this.#packed].find((section) => this.table.sizeOf(section) < SECTION_ENTRIES / 2)
    if (sparse === undefined) return
    const rest = [...this.table.entries(sparse)]
    this.table.fill([], sparse)
    this.#packed.delete(sparse)
    for (const { id, fields } of rest) this.#add(id, fields)
  }

  /** Combines the indexes of the sections if that is worthwhile, in steps of about a millisecond. */
  *tidy(): Generator<void> {
    const separate = packedPartsOf(this.table).searched.length
    if (separate > Math.max(SEPARATE_MIN, this.#packed.size * SEPARATE_SHARE)) yield* combineSections(this.table)
  }
}
