/** Pages through the entries that have concurrent writes, reading only as many shards as each page needs. */
import type { SchemaDoc } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { readCursor, writeCursor } from '../query/cursor.ts'
import { type ExplainedField, explainFields } from './explain.ts'
import { compareNames, type EntryKey, kinds } from './kinds.ts'
import { parseRow } from './rows.ts'
import { type Shard, shardOf, shards } from './shards.ts'
import { entriesOf } from './writes.ts'

/** An entry that has fields with concurrent writes. */
export interface Conflict extends EntryKey {
  /** Only the fields with concurrent writes. */
  readonly fields: Readonly<Record<string, ExplainedField>>
}

/** One page of the result of `Catalog.conflicts`. */
export interface ConflictPage {
  /** The entries with conflicts on this page. */
  readonly items: readonly Conflict[]
  /** Absent on the last page. */
  readonly cursor?: string
}

export interface ConflictsOptions {
  readonly limit: number
  readonly cursor?: string | undefined
}

/** Conflict cursors are bound to this dummy query, so that real queries reject them. */
const request = { q: 'conflicts', sort: 'part' }

interface Contested {
  readonly key: EntryKey
  readonly fields: string[]
}

interface Found {
  readonly version: string
  readonly contested: readonly Contested[]
}

export class Conflicts {
  readonly #docOf: (shard: Shard) => SchemaDoc | undefined
  /** Cached results by document: scanning a large catalog is slow, and most shards do not change between calls. */
  readonly #found = new WeakMap<SchemaDoc, Found>()

  constructor(docOf: (shard: Shard) => SchemaDoc | undefined) {
    this.#docOf = docOf
  }

  /** Returns a page of conflicts. All nodes use the same order: by shard, then id. Throws `CATALOG_CURSOR_INVALID`. */
  read({ limit, cursor }: ConflictsOptions, among?: ReadonlySet<Shard>): ConflictPage {
    const after = cursor === undefined ? undefined : readCursor(cursor, request)
    const first = after === undefined ? 0 : shards.indexOf(shardOf(after))
    const items: Conflict[] = []
    for (const [i, shard] of shards.slice(first).entries()) {
      const doc = among?.has(shard) === false ? undefined : this.#docOf(shard)
      if (doc === undefined) continue
      for (const { key, fields } of this.#contestedIn(doc)) {
        if (i === 0 && after !== undefined && compareNames(key, after) <= 0) continue
        if (items.length === limit && limit > 0) return pageBefore(items)
        items.push({ ...key, fields: explainFields(doc, key, fields) })
      }
    }
    return { items }
  }

  #contestedIn(doc: SchemaDoc): readonly Contested[] {
    const version = doc.versionHash()
    const before = this.#found.get(doc)
    if (before?.version === version) return before.contested
    const contested = contestedIn(doc)
    this.#found.set(doc, { version, contested })
    return contested
  }
}

/** Returns a page that another follows. */
function pageBefore(items: readonly Conflict[]): ConflictPage {
  const { kind, id } = items.at(-1) as Conflict
  return { items, cursor: writeCursor({ key: null, kind, id }, request) }
}

/** Merges the pages of different shards. */
export function mergeConflicts(pages: readonly ConflictPage[], limit: number): ConflictPage {
  const all = pages.flatMap(({ items }) => items.map((item) => ({ item, shard: shardOf(item) })))
  all.sort((a, b) => (a.shard === b.shard ? compareNames(a.item, b.item) : a.shard < b.shard ? -1 : 1))
  const items = all.map(({ item }) => item)
  const hasMore = items.length > limit || pages.some(({ cursor }) => cursor !== undefined)
  return hasMore && limit > 0 ? pageBefore(items.slice(0, limit)) : { items }
}

/** Returns the entries that have concurrent writes, with the names of the affected fields. */
export function contestedIn(doc: SchemaDoc): Contested[] {
  const found: Contested[] = []
  for (const kind of kinds) {
    const byId = new Map<string, string[]>()
    for (const key of entriesOf(doc, kind).contested()) {
      const row = parseRow(kind, key)
      // Concurrent additions of an entry do not conflict.
      if (row === undefined || row.field === '') continue
      pushTo(byId, row.id, row.field)
    }
    for (const [id, fields] of byId) found.push({ key: { kind, id }, fields: fields.sort() })
  }
  return found.sort((a, b) => compareNames(a.key, b.key))
}
