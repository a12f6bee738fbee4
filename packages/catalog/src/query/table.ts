/** One queryable table per entry kind, kept in sync with the rows of the shard documents. */
import type { JsonValue } from '@joinery/core'
import { createTable, type Table as EntryTable } from '@joinery/query'
import { sectionSize } from '@joinery/query/internal'
import type { IndexedChange, PackedKinds } from '../index/index-values.ts'
import type { CatalogLimits } from '../limits.ts'
import type { Metadata } from '../model/checks.ts'
import { type EntryKey, type Kind, kinds } from '../model/kinds.ts'
import type { Row } from '../model/rows.ts'
import { type Shard, shardOf } from '../model/shards.ts'

export interface Entry extends EntryKey {
  readonly metadata: Metadata
}

/** A changed row. An undefined `value` means that the row was removed. */
export interface RowChange extends Row {
  readonly value: JsonValue | undefined
}

export interface TableOptions {
  readonly limits: CatalogLimits
  /** Fields with an index. */
  readonly indexed: readonly string[]
}

export class Table {
  readonly ofKind: Readonly<Record<Kind, EntryTable>>
  /** Ids of removed entries that survive through a concurrent update, until their last field is removed. */
  readonly #unadded: Readonly<Record<Kind, Set<string>>> = { snapshots: new Set(), images: new Set() }

  constructor(options: TableOptions) {
    const tableOf = (kind: Kind): EntryTable => createTable({ ...options, sectionOf: (id) => shardOf({ kind, id }) })
    this.ofKind = { snapshots: tableOf('snapshots'), images: tableOf('images') }
  }

  /** Returns the tables to search. */
  of(kind: Kind | undefined): Readonly<Record<string, EntryTable>> {
    return kind === undefined ? this.ofKind : { [kind]: this.ofKind[kind] }
  }

  /** Counts the entries of some shards, or of all. */
  count(kind: Kind, shards?: readonly Shard[]): number {
    const table = this.ofKind[kind]
    return shards?.reduce((sum, shard) => sum + sectionSize(table, shard), 0) ?? table.size
  }

  /** Frees a shard. */
  clear(shard: Shard): void {
    for (const { kind, id } of this.unadded(shard)) this.#unadded[kind].delete(id)
    for (const kind of kinds) this.ofKind[kind].fill([], shard)
  }

  get({ kind, id }: EntryKey): Entry | undefined {
    const metadata = this.ofKind[kind].get(id)
    return metadata && { kind, id, metadata }
  }

  *entries(shard: Shard): Iterable<Entry> {
    for (const kind of kinds) {
      for (const { id, fields } of this.ofKind[kind].entries(shard)) yield { kind, id, metadata: fields }
    }
  }

  /** Fills a shard that has no entries yet with the rows of its document. */
  fill(shard: Shard, rows: readonly RowChange[]): void {
    for (const kind of kinds) {
      const entries = new Map<string, Record<string, JsonValue>>()
      const added = new Set<string>()
      for (const row of rows) {
        if (row.kind !== kind) continue
        const metadata = entries.get(row.id) ?? {}
        entries.set(row.id, metadata)
        if (row.field === '') added.add(row.id)
        else define(metadata, row.field, row.value as JsonValue)
      }
      for (const id of entries.keys()) if (!added.has(id)) this.#unadded[kind].add(id)
      this.ofKind[kind].fill(
        Array.from(entries, ([id, fields]) => ({ id, fields })),
        shard,
      )
    }
  }

  /** Applies changed rows. Returns the changed entries. */
  apply(rows: readonly RowChange[]): EntryKey[] {
    const changed: EntryKey[] = []
    for (let from = 0; from < rows.length;) {
      const { kind, id } = rows[from] as RowChange
      let to = from + 1
      while (to < rows.length && rows[to]?.id === id && rows[to]?.kind === kind) to += 1
      if (this.#applyTo({ kind, id }, rows.slice(from, to))) changed.push({ kind, id })
      from = to
    }
    return changed
  }

  /** Builds the indexes. Call it once, after all stored entries have been loaded. */
  build(): void {
    for (const kind of kinds) this.ofKind[kind].build()
  }

  /** Packs the entries of a shard with their indexes. */
  pack(shard: Shard): PackedKinds {
    return { snapshots: this.ofKind.snapshots.pack(shard), images: this.ofKind.images.pack(shard) }
  }

  /** Fills a shard that has no entries yet. Returns false if the packed entries are damaged or outdated. */
  open(shard: Shard, packed: PackedKinds, unadded: readonly EntryKey[]): boolean {
    // An outdated index opens as a new one. Rejecting it gets it rewritten, instead of converted at every start.
    const isWhole = kinds.every(
      (kind) => this.ofKind[kind].open(packed[kind], shard) && this.ofKind[kind].pack(shard) === packed[kind],
    )
    if (isWhole) this.#setUnadded(unadded)
    else for (const { kind, id } of [...this.entries(shard)]) this.ofKind[kind].delete(id)
    return isWhole
  }

  /** Returns the entries of a shard that have changed since it was packed or opened. */
  changes(shard: Shard): IndexedChange[] {
    return kinds.flatMap((kind) =>
      Array.from(this.ofKind[kind].changes(shard), ({ id, fields }) => ({ kind, id, metadata: fields })),
    )
  }

  /** Replays changes returned by `changes()`. */
  repeat(changes: readonly IndexedChange[], unadded: readonly EntryKey[]): void {
    for (const { kind, id, metadata } of changes) {
      if (metadata === undefined) this.ofKind[kind].delete(id)
      else this.ofKind[kind].set(id, metadata)
      this.#unadded[kind].delete(id)
    }
    this.#setUnadded(unadded)
  }

  /** Returns a shard's entries that were removed but survive because of a concurrent update. */
  unadded(shard: Shard): EntryKey[] {
    const all = kinds.flatMap((kind) => Array.from(this.#unadded[kind], (id) => ({ kind, id })))
    return all.filter((entry) => shardOf(entry) === shard)
  }

  isUnadded({ kind, id }: EntryKey): boolean {
    return this.#unadded[kind].has(id)
  }

  #setUnadded(entries: readonly EntryKey[]): void {
    for (const { kind, id } of entries) this.#unadded[kind].add(id)
  }

  /** Applies rows to one entry. Returns false if the entry did not exist and the rows do not create it. */
  #applyTo({ kind, id }: EntryKey, rows: readonly RowChange[]): boolean {
    const [table, unadded] = [this.ofKind[kind], this.#unadded[kind]]
    const before = table.get(id)
    let isAdded = before !== undefined && !unadded.has(id)
    const metadata = { ...before }
    for (const { field, value } of rows) {
      if (field === '') isAdded = value !== undefined
      else if (value === undefined) delete metadata[field]
      else define(metadata, field, value)
    }
    const exists = isAdded || Object.keys(metadata).length > 0
    if (exists && !isAdded) unadded.add(id)
    else unadded.delete(id)
    if (!exists) return table.delete(id)
    table.set(id, metadata)
    return true
  }
}

function define(metadata: Record<string, JsonValue>, field: string, value: JsonValue): void {
  if (field !== '__proto__') metadata[field] = value
  else Object.defineProperty(metadata, field, { value, enumerable: true, configurable: true, writable: true })
}
