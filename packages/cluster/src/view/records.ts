/**
 * An in-memory view of all records of one kind. It serves all reads; writes go to the documents, whose change events
 * update the view.
 */
import { isDeepStrictEqual } from 'node:util'
import {
  type Doc,
  type Dot,
  type JsonValue,
  type KeyWrite,
  type OrMap,
  orMap,
  type Patch,
  type SchemaDoc,
} from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { sortIds } from '@joinery/http'
import type { DocumentEvent, EditOptions, JoineryNode } from '@joinery/node'
import type { StoredDocuments } from '@joinery/node/internal'
import type { Scheduler } from '@joinery/sync'
import { type FieldOf, fieldKey, parseFieldKey } from '../model/field-keys.ts'
import type { Division } from '../model/shards.ts'
import type { Conflict } from '../model/types.ts'
import { conflictOf } from './conflicts.ts'
import { isBusy, readOr } from './missing-documents.ts'

/** A record's values, keyed by field name. */
export type Row = Readonly<Record<string, JsonValue>>
/** New values, keyed by field name; undefined removes a field. */
export type FieldWrites = ReadonlyMap<string, JsonValue | undefined>

/** A record that another node has removed, with the fields that it had until then. */
export interface Removal {
  readonly document: string
  readonly id: string
  readonly row: Row
}

export interface RecordsOptions {
  readonly node: Pick<JoineryNode, 'edit'>
  readonly stored: Pick<StoredDocuments, 'read' | 'watch'>
  readonly scheduler: Pick<Scheduler, 'after'>
  readonly division: Division
  readonly kind: Conflict['kind']
  /** Selects the fields visible to readers. Other fields are kept but hidden. */
  readonly isShown: (field: string) => boolean
  /** Whether concurrent writes to a field are reported as a conflict. Default: true for all fields. */
  readonly isContested?: (field: string) => boolean
  /** Called when a record changes. `id` is undefined if any record may have changed. */
  readonly onChange: (id: string | undefined, origin: Origin) => void
  readonly onConflict: (conflict: Conflict) => void
  /**
   * The field that a record loses only when it is removed, which tells that from the clearing of other fields. If it is
   * hidden, the first write of a record adds it.
   */
  readonly lastingField?: string
  /** Called after each remote change. */
  readonly onRemovals?: (doc: SchemaDoc, removals: readonly Removal[]) => void
  /** Replaces `removeRow`. */
  readonly remove?: typeof removeRow
}

type Rows = Map<string, Record<string, JsonValue>>
type Origin = 'local' | 'remote'

const RETRY_MS = 100
const FIELDS = 'fields'
const fieldsSpec = orMap()

export class Records {
  readonly #options: RecordsOptions
  /** Records keyed by document, then by id. */
  readonly #rows = new Map<string, Rows>()
  /** Conflicts keyed by document, then by `FIELD:ID`. */
  readonly #conflicts = new Map<string, Map<string, Conflict>>()
  /** Documents whose rows are out of date until they have been read again. */
  readonly #stale = new Set<string>()
  readonly #remove: typeof removeRow
  #ids: string[] | undefined
  /** The cached natural-order ids, and the `ids()` array they were computed from. */
  #natural: { readonly ids: readonly string[]; readonly sorted: readonly string[] } | undefined
  #unwatch: (() => void)[] = []
  /** The number of fields that have had concurrent writes since startup. */
  conflictsSeen = 0

  constructor(options: RecordsOptions) {
    this.#options = options
    this.#remove = options.remove ?? removeRow
  }

  /** Reads all documents and subscribes to their changes. */
  async open(): Promise<void> {
    await Promise.all(this.#subscribe().map((document) => this.#readAll(document)))
  }

  /** Starts reading the documents that the division has gained. They are stale until then. */
  extend(): void {
    for (const document of this.#subscribe()) this.#readAgain(document)
  }

  #subscribe(): string[] {
    const { stored, division } = this.#options
    const added = [...division.documents].filter((document) => !this.#rows.has(document))
    for (const document of added) {
      this.#rows.set(document, new Map())
      this.#conflicts.set(document, new Map())
      this.#unwatch.push(stored.watch(document, (event) => this.#handle(document, event)))
    }
    return added
  }

  close(): void {
    for (const unwatch of this.#unwatch) unwatch()
    this.#unwatch = []
  }

  documents(): string[] {
    return [...this.#rows.keys()]
  }

  isStale(document: string): boolean {
    return this.#stale.has(document)
  }

  get size(): number {
    let size = 0
    for (const rows of this.#rows.values()) size += rows.size
    return size
  }

  get(id: string): Row | undefined {
    return this.getIn(this.documentOf(id), id)
  }

  getIn(document: string, id: string): Row | undefined {
    return this.#rows.get(document)?.get(id)
  }

  /** Returns the ids in ascending order. The result is cached until a record is added or removed. */
  ids(): readonly string[] {
    this.#ids ??= [...new Set(this.idsIn(this.documents()))].sort()
    return this.#ids
  }

  /** Returns the ids in natural order: `vm2` before `vm10`. */
  naturalIds(): readonly string[] {
    const ids = this.ids()
    if (this.#natural?.ids !== ids) this.#natural = { ids, sorted: sortIds(ids) }
    return this.#natural.sorted
  }

  *idsIn(documents: readonly string[]): Iterable<string> {
    for (const document of documents) yield* this.#rowsOf(document).keys()
  }

  *conflicts(): Iterable<Conflict> {
    for (const conflicts of this.#conflicts.values()) yield* conflicts.values()
  }

  /** Returns, for each field of a record, the winning write followed by any concurrent writes that lost. */
  async writes(id: string): Promise<ReadonlyMap<string, readonly KeyWrite[]>> {
    const fields = Object.keys(this.get(id) ?? {})
    return await this.#options.stored.read(this.documentOf(id), (doc) => {
      const map = fieldsOf(doc)
      return new Map(fields.map((field) => [field, map.writes(fieldKey(field, id))]))
    })
  }

  /** Whether the record's document has received the given write, even if it was later overwritten or removed. */
  async hasReceived(id: string, { actor, counter }: Dot): Promise<boolean> {
    const read = this.#options.stored.read(this.documentOf(id), (doc) => doc.known(actor) >= counter)
    return await readOr(read, () => false)
  }

  /** Updates records, with one change per document. `write` maps the current record to the fields to write. */
  async edit(
    ids: readonly string[],
    write: (id: string, now: Row | undefined) => FieldWrites,
    options: EditOptions,
  ): Promise<void> {
    await this.#editEach(ids, (doc, some) => this.#write(doc, some, write), options)
  }

  async #editEach(
    ids: readonly string[],
    edit: (doc: Doc, ids: string[]) => void,
    options: EditOptions,
  ): Promise<void> {
    const byDocument = new Map<string, string[]>()
    for (const id of ids) pushTo(byDocument, this.documentOf(id), id)
    const { node } = this.#options
    await Promise.all([...byDocument].map(([document, some]) => node.edit(document, (doc) => edit(doc, some), options)))
  }

  #write(doc: Doc, ids: readonly string[], write: (id: string, now: Row | undefined) => FieldWrites): void {
    const map = fieldsOf(doc)
    const { lastingField, isShown } = this.#options
    for (const id of ids) {
      const writes = write(id, this.get(id))
      for (const [field, value] of writes) {
        if (value === undefined) this.#remove(map, { field, id })
        else map.setLww(fieldKey(field, id), value)
      }
      if (lastingField === undefined || isShown(lastingField) || map.has(fieldKey(lastingField, id))) continue
      if (writes.values().some((value) => value !== undefined)) map.setLww(fieldKey(lastingField, id), true)
    }
  }

  /** Removes all fields of records, hidden ones included. */
  async remove(ids: readonly string[], options: EditOptions): Promise<void> {
    const removed = new Set(ids)
    const edit = (doc: Doc): void => {
      const map = fieldsOf(doc)
      for (const of of [...map.keys()].map(parseFieldKey)) if (of && removed.has(of.id)) this.#remove(map, of)
    }
    await this.#editEach(ids, edit, options)
  }

  documentOf(id: string): string {
    return this.#options.division.documentOf(id)
  }

  #handle(document: string, event: DocumentEvent): void {
    if (event.type === 'reset') {
      this.#readAgain(document)
      return
    }
    const { doc, patches, origin } = event
    const removals = origin === 'remote' ? this.#removalsIn(document, patches) : undefined
    for (const patch of patches) this.#take(document, patch, { doc, origin })
    if (removals) this.#options.onRemovals?.(doc, removals)
  }

  /** Call before the rows have taken the patches. */
  #removalsIn(document: string, patches: readonly Patch[]): Removal[] {
    const { lastingField, isShown } = this.#options
    return patches.flatMap(({ type, path: [root, key] }) => {
      const of = type === 'unset' && root === FIELDS && typeof key === 'string' ? parseFieldKey(key) : undefined
      if (of === undefined || of.field !== lastingField) return []
      const row = this.getIn(document, of.id)
      return row ? { document, id: of.id, row: { ...row, ...(!isShown(of.field) && { [of.field]: true }) } } : []
    })
  }

  /** Reloads a document, retrying while the node is overloaded. The rows are stale until a read succeeds. */
  #readAgain(document: string): void {
    this.#stale.add(document)
    this.#readAll(document).catch((error: unknown) => {
      // Retry only on overload. Otherwise the node is stopping, reports a store failure itself, or will reset again.
      if (!isBusy(error)) return
      this.#options.scheduler.after(RETRY_MS, () => {
        if (this.#unwatch.length > 0) this.#readAgain(document)
      })
    })
  }

  #take(document: string, patch: Patch, { doc, origin }: { readonly doc: SchemaDoc; readonly origin: Origin }): void {
    const [root, key] = patch.path
    if (root !== FIELDS || typeof key !== 'string') return
    const of = parseFieldKey(key)
    if (of === undefined || !this.#options.isShown(of.field)) return
    const rows = this.#rowsOf(document)
    if (patch.type === 'set') this.#set(rows, of, patch.value)
    else if (patch.type === 'unset') this.#unset(rows, of)
    this.#compare(document, of, fieldsOf(doc).writes(key))
    this.#options.onChange(of.id, origin)
  }

  #set(rows: Rows, { id, field }: FieldOf, value: JsonValue): void {
    const row = rows.get(id)
    if (row !== undefined) row[field] = value
    else {
      rows.set(id, { [field]: value })
      this.#ids = undefined
    }
  }

  #unset(rows: Rows, { id, field }: FieldOf): void {
    const row = rows.get(id)
    if (row === undefined) return
    delete row[field]
    for (const _ in row) return
    rows.delete(id)
    this.#ids = undefined
  }

  #compare(document: string, of: FieldOf, writes: readonly KeyWrite[]): void {
    if (this.#options.isContested?.(of.field) === false) return
    const [conflicts, key] = [this.#conflictsOf(document), fieldKey(of.field, of.id)]
    const conflict = conflictOf(this.#options.kind, of, writes)
    if (conflict === undefined) conflicts.delete(key)
    else {
      if (!conflicts.has(key)) this.conflictsSeen += 1
      conflicts.set(key, conflict)
      this.#options.onConflict(conflict)
    }
  }

  async #readAll(document: string): Promise<void> {
    const read = this.#options.stored.read(document, (doc) => this.#replace(document, fieldsOf(doc)))
    await readOr(read, () => this.#forget(document))
  }

  #replace(document: string, map: OrMap): void {
    this.#stale.delete(document)
    const rows: Rows = new Map()
    for (const key of map.keys()) {
      const of = parseFieldKey(key)
      const value = map.getLww(key)
      if (of !== undefined && value !== undefined && this.#options.isShown(of.field)) this.#set(rows, of, value)
    }
    // A document that is reloaded after an eviction has not changed, so watchers are not notified.
    if (this.#isCurrent(document, rows, map)) return
    this.#forget(document)
    this.#rows.set(document, rows)
    for (const key of map.contested()) {
      const of = parseFieldKey(key)
      if (of !== undefined && this.#options.isShown(of.field)) this.#compare(document, of, map.writes(key))
    }
  }

  /** Whether the view already has these rows, and the same conflicts as the map. */
  #isCurrent(document: string, rows: Rows, map: OrMap): boolean {
    const { kind, isShown, isContested } = this.#options
    const found = [...map.contested()].flatMap((key) => {
      const of = parseFieldKey(key)
      const isReported = of !== undefined && isShown(of.field) && isContested?.(of.field) !== false
      const conflict = isReported ? conflictOf(kind, of, map.writes(key)) : undefined
      return conflict === undefined ? [] : [[key, conflict] as const]
    })
    return isDeepStrictEqual([rows, new Map(found)], [this.#rowsOf(document), this.#conflictsOf(document)])
  }

  #conflictsOf(document: string): Map<string, Conflict> {
    return this.#conflicts.get(document) as Map<string, Conflict>
  }

  #rowsOf(document: string): Rows {
    return this.#rows.get(document) as Rows
  }

  #forget(document: string): void {
    this.#stale.delete(document)
    this.#rowsOf(document).clear()
    this.#conflictsOf(document).clear()
    this.#ids = undefined
    this.#options.onChange(undefined, 'remote')
  }
}

export function fieldsOf(doc: SchemaDoc): OrMap {
  return doc.field(FIELDS, fieldsSpec)
}

export function removeRow(map: OrMap, { field, id }: FieldOf): void {
  map.remove(fieldKey(field, id))
}
