/** A queryable table of entries, keyed by id. */
import { readCursor, writeCursor } from './cursor.ts'
import type { Entry, EntryFields, EntryPlace } from './entry.ts'
import type { Expression } from './expression.ts'
import { type QueryLimits, queryLimits } from './limits.ts'
import { MemoryPart } from './memory-part.ts'
import { pack } from './packed/pack.ts'
import { PackedPart } from './packed/packed-part.ts'
import { PackedParts } from './packed/packed-parts.ts'
import { isOutdated, type Packed } from './packed/sections.ts'
import type { Match, Part } from './part.ts'
import { firstMatches, type SearchOptions, type TablePart } from './search.ts'
import { expressionOf, type Where } from './where.ts'
import { type Analyzer, wordsOf } from './words.ts'

export interface TableOptions {
  /** Fields to index. Other fields can be queried too, but require a full scan. */
  readonly indexed?: readonly string[]
  readonly limits?: Partial<QueryLimits>
  /** Maps an id to a section. Sections are packed separately, so a change invalidates only its own section. */
  readonly sectionOf?: (id: string) => string
}

/** A changed entry. `fields` is undefined if the entry was deleted. */
export interface EntryChange {
  readonly id: string
  readonly fields: EntryFields | undefined
}

export interface TableQuery<Fields extends object = EntryFields> {
  /** The filter. By default, all entries match. */
  readonly where?: Where<Fields> | undefined
  /** The field to sort by (default `id`). Prefix `-` for descending order. Entries without the field come last. */
  readonly sort?: string | undefined
  /** The maximum number of entries per page. Default: 50. */
  readonly limit?: number | undefined
  /** The cursor of the previous page. `where` and `sort` must be unchanged. */
  readonly cursor?: string | undefined
}

export interface TablePage<Fields extends object = EntryFields> {
  readonly items: readonly { readonly id: string; readonly fields: Fields }[]
  /** Absent on the last page. */
  readonly cursor?: string
}

export interface Table<Fields extends object = EntryFields> {
  readonly size: number
  get(id: string): Fields | undefined
  /** Adds or replaces an entry. `fields` is not copied, so do not modify it afterwards. */
  set(id: string, fields: Fields): void
  /** Deletes an entry. Returns whether it existed. */
  delete(id: string): boolean
  /** Returns one page of matching entries. Throws `QUERY_INVALID` or `QUERY_CURSOR_INVALID`. */
  query(request?: TableQuery<Fields>): TablePage<Fields>
  /** Returns the entries of one section, or of the whole table by default. */
  entries(section?: string): Iterable<Entry>
  /**
   * Packs a section's entries and indexes. The result takes a fifth of the memory, can be stored, and loads with `open`
   * without parsing. Later changes are kept separately until the section is packed again.
   */
  pack(section?: string): Packed
  /** Replaces the entries of a section, and packs them. For many entries this is three times as fast as `set`. */
  fill(entries: Iterable<Entry>, section?: string): void
  /** Replaces a section with packed data. Returns false if the data is damaged or from a later version. */
  open(packed: Packed, section?: string): boolean
  /** Returns the changes to a section since it was last packed or opened. */
  changes(section?: string): Iterable<EntryChange>
  /** Builds the indexes now, not on the first query. Add entries first: bulk indexing is several times faster. */
  build(): void
}

/** Creates an empty table. */
export function createTable<Fields extends object = EntryFields>(options: TableOptions = {}): Table<Fields> {
  return new IndexedTable(options) as Table<object> as Table<Fields>
}

export class IndexedTable implements Table {
  readonly #limits: QueryLimits
  readonly #wordsOf: Analyzer
  readonly #sectionOf: (id: string) => string
  /** Entries set since their section was last packed. */
  readonly #recent: MemoryPart
  readonly #packed = new PackedParts()
  /** Ids that were set or deleted since their section was packed. */
  readonly #changed = new Map<string, Set<string>>()

  constructor({ indexed = [], limits, sectionOf = () => '' }: TableOptions, analyzer?: Analyzer) {
    this.#limits = { ...queryLimits, ...limits }
    this.#wordsOf = analyzer ?? ((entry) => wordsOf(entry, this.#limits))
    this.#sectionOf = sectionOf
    this.#recent = new MemoryPart(indexed, this.#wordsOf)
  }

  get size(): number {
    let size = this.#recent.size
    for (const part of this.#packed.all()) size += part.size
    return size
  }

  get(id: string): EntryFields | undefined {
    return this.#recent.get(id)?.fields ?? this.#packed.get(this.#sectionOf(id))?.get(id)
  }

  set(id: string, fields: EntryFields): void {
    const section = this.#sectionOf(id)
    this.#packed.delete(section, id)
    this.#recent.set(id, fields)
    this.#change(section, id)
  }

  delete(id: string): boolean {
    const section = this.#sectionOf(id)
    const packed = this.#packed.get(section)
    const existed = this.#recent.delete(id) || this.#packed.delete(section, id)
    if (packed === undefined) this.#changed.get(section)?.delete(id)
    else if (existed) this.#change(section, id)
    return existed
  }

  #change(section: string, id: string): void {
    const changed = this.#changed.get(section)
    if (changed === undefined) this.#changed.set(section, new Set([id]))
    else changed.add(id)
  }

  *entries(section?: string): Generator<Entry> {
    if (section === undefined) {
      for (const part of this.#packed.all()) yield* part.entries()
      yield* this.#recent.entries()
      return
    }
    yield* this.#packed.get(section)?.entries() ?? []
    for (const id of this.#changed.get(section) ?? []) {
      const entry = this.#recent.get(id)
      if (entry !== undefined) yield entry
    }
  }

  *changes(section = ''): Generator<EntryChange> {
    for (const id of this.#changed.get(section) ?? []) yield { id, fields: this.#recent.get(id)?.fields }
  }

  pack(section = ''): Packed {
    const before = this.#packed.get(section)
    if (before !== undefined && !this.#changed.has(section)) return before.source
    this.fill(this.entries(section), section)
    return (this.#packed.get(section) as PackedPart).source
  }

  fill(entries: Iterable<Entry>, section = ''): void {
    this.open(pack(entries, this.#wordsOf), section)
  }

  open(packed: Packed, section = ''): boolean {
    const part = PackedPart.open(packed)
    if (part === undefined) return false
    if (isOutdated(packed)) return this.open(pack(part.entries(), this.#wordsOf), section)
    for (const id of this.#changed.get(section) ?? []) this.#recent.delete(id)
    this.#changed.delete(section)
    this.#packed.set(section, part)
    return true
  }

  build(): void {
    this.#recent.build()
  }

  parts(): readonly Part[] {
    this.build()
    const { searched } = this.#packed
    return this.#recent.size > 0 ? [...searched, this.#recent] : searched
  }

  sizeOf(section: string): number {
    let size = this.#packed.get(section)?.size ?? 0
    for (const id of this.#changed.get(section) ?? []) if (this.#recent.get(id) !== undefined) size += 1
    return size
  }

  static packedOf(table: IndexedTable): PackedParts {
    return table.#packed
  }

  query({ where, sort, limit, cursor }: TableQuery = {}): TablePage {
    const request = JSON.stringify([where ?? '', sort ?? 'id'])
    const after = cursor === undefined ? undefined : readCursor(cursor, request)
    const expression = expressionOf(where, this.#limits)
    const { items, last } = searchTables({ '': this }, { expression, sort, limit, after, limits: this.#limits })
    const page = items.map(({ id, fields }) => ({ id, fields }))
    return last === undefined ? { items: page } : { items: page, cursor: writeCursor(last, request) }
  }
}

export function packedPartsOf(table: Table): PackedParts {
  return IndexedTable.packedOf(table as IndexedTable)
}

export function sectionSize(table: Table, section: string): number {
  return (table as IndexedTable).sizeOf(section)
}

/** Returns the first matches of several tables. Throws `QUERY_INVALID`. */
export function matchTables(tables: Readonly<Record<string, Table>>, options: SearchOptions): Match[] {
  const parts: TablePart[] = []
  for (const table of Object.keys(tables)) {
    for (const part of (tables[table] as IndexedTable).parts()) parts.push({ table, part })
  }
  return firstMatches(parts, options)
}

export interface SearchRequest {
  /** The filter. Undefined matches all entries. */
  readonly expression: Expression | undefined
  readonly sort?: string | undefined
  /** Whether to sort ids naturally (`snap2` before `snap10`) instead of by code unit. */
  readonly natural?: boolean | undefined
  readonly limit?: number | undefined
  /** The last entry of the previous page. */
  readonly after?: EntryPlace | undefined
  readonly limits: QueryLimits
}

export interface SearchPage {
  /** Entries with the names of their tables. */
  readonly items: readonly (Entry & { readonly table: string })[]
  /** Pass this as `after` to get the next page. Absent on the last page. */
  readonly last?: EntryPlace
}

/** Searches several tables at once, for callers that manage their own cursors. Throws `QUERY_INVALID`. */
export function searchTables(tables: Readonly<Record<string, Table>>, request: SearchRequest): SearchPage {
  const { expression, sort, natural, after, limits, limit = limits.queryLimitDefault } = request
  const size = Math.min(limit, limits.queryLimitMax)
  // Fetch one extra match to find out whether there is another page.
  const matches = matchTables(tables, { expression, sort, natural, after, limits, count: size + 1 })
  const items = matches.slice(0, size).map((match) => {
    const { id, fields } = match.entry()
    return { id, fields, table: match.table }
  })
  const last = matches[size - 1]?.place
  return matches.length <= size || last === undefined ? { items } : { items, last }
}
