/**
 * What the device has of a collection, for searching: open documents, stored copies, and the rows of lists. Encrypted
 * documents come from a list that reads their whole texts.
 */
import type { Container } from '@joinery/core'
import { fieldsOfRoot, isUnwritten } from '@joinery/core/internal'
import { TextSearch } from '@joinery/query/internal/text-search'
import type { ListQuery } from '@joinery/sync'
import { partsOf } from '../../client/parts.ts'
import { Listeners } from '../../common/listeners.ts'
import type { Document } from '../../document/documents.ts'
import { loadReplica } from '../../local/load.ts'
import { documentOf, recordPrefix } from '../../local/record-listing.ts'
import { usableStorage } from '../../local/storage-error.ts'
import { type AnyList, deviceLists } from '../device-lists.ts'
import { loadCopy } from '../fetched-rows.ts'
import type { ListSource } from '../list-source.ts'
import { type Shown, shownDocument, WHOLE_TEXT } from '../shown-fields.ts'
import type { SearchRequest } from './types.ts'

/** Each key that a person types starts a new search, so an index outlives its last one. */
const LINGER_MS = 30_000
/** Edits are collected for this long. */
const BATCH_MS = 200

const indexes = new WeakMap<ListSource, Map<string, DeviceIndex>>()

export class DeviceIndex {
  readonly text: TextSearch = new TextSearch()
  /** Whether the stored copies have been read. */
  isLoaded = false
  readonly #request: SearchRequest
  /** The shown fields, and the whole text of each searched one. */
  readonly #wanted: ListQuery['fields']
  readonly #changed = new Listeners<[]>()
  readonly #stops: (() => void)[] = []
  readonly #edited = new Set<Document>()
  /** The documents that a stored copy or an open handle has supplied. A list's row has less of their text. */
  readonly #whole = new Set<string>()
  readonly #encrypted: AnyList | undefined
  #rows = new Map<string, Shown>()
  #cancelBatch: (() => void) | undefined
  #cancelEnd: (() => void) | undefined
  #holders = 0
  #isEnded = false

  static of(request: SearchRequest): DeviceIndex {
    const { source, searched } = request
    const all = indexes.get(source) ?? new Map<string, DeviceIndex>()
    const name = JSON.stringify([source.context.scope, searched])
    const known = all.get(name)
    if (known) known.#readRows()
    const index = known ?? new DeviceIndex(request, () => all.delete(name))
    indexes.set(source, all.set(name, index))
    return index
  }

  /** Keeps the index until the returned function is called. */
  static hold(request: SearchRequest, onChange: (index: DeviceIndex) => void): () => void {
    const index = DeviceIndex.of(request)
    const unlisten = index.#changed.add(() => onChange(index.#isEnded ? DeviceIndex.of(request) : index))
    index.#cancelEnd?.()
    index.#holders += 1
    return () => {
      unlisten()
      index.#holders -= 1
      if (index.#holders > 0 || index.#isEnded) return
      index.#cancelEnd = request.source.context.host.setTimer(LINGER_MS, () => index.#end())
    }
  }

  private constructor(request: SearchRequest, onEnd: () => void) {
    const { client, prefix, query, searched } = request
    const { documents } = partsOf(client)
    this.#request = request
    this.#wanted = { ...query.fields, ...Object.fromEntries(searched.map((name) => [WHOLE_TEXT + name, null])) }
    this.#stops.push(
      onEnd,
      documents.begun.add((document) => this.#watch(document)),
      documents.ended.add((document) => this.#read(document)),
      documents.removed.add((id) => this.#remove(id)),
    )
    for (const document of documents.living) this.#watch(document)
    const onDevice = deviceLists.get(documents)
    if (onDevice?.covers(prefix)) {
      const askServer = () => request.askServer({ fields: query.fields })
      this.#encrypted = this.#follow(
        onDevice.find({ ...request, query: { fields: this.#wanted }, kept: undefined, askServer }),
      )
    }
    void documents.closing.then(() => this.#end())
    this.#load().catch((error) => this.#warn('the stored documents', error))
  }

  get isLive(): boolean {
    return this.#encrypted?.isLive ?? false
  }

  #end(): void {
    this.#isEnded = true
    this.#cancelBatch?.()
    this.#cancelEnd?.()
    for (const stop of this.#stops.splice(0)) stop()
  }

  #follow(list: AnyList): AnyList {
    let before = new Map<string, Shown>()
    const take = (): void => {
      const rows = new Map(list.items.flatMap(({ id, fields, unreadable }) => (unreadable ? [] : [[id, fields]])))
      for (const id of before.keys()) if (!rows.has(id)) this.#whole.delete(id)
      this.#replaceRows(before, rows)
      before = rows
      this.#changed.emit()
    }
    this.#stops.push(list.subscribe(take), () => list.close())
    take()
    return list
  }

  async #load(): Promise<void> {
    const { source, schema } = this.#request
    const { context, known } = source
    try {
      await known.addFetched()
      this.#readRows()
      this.#changed.emit()
      const storage = await usableStorage(context)
      if (storage === undefined) return
      const records = await storage.store.values(recordPrefix(context.scope))
      for (const id of records.map(({ name }) => documentOf(name)).filter((id) => this.#isPlain(id))) {
        if (this.#isEnded) return
        try {
          const { parts, found } = await loadReplica(storage, { id, context })
          if (parts.length === 0 || this.#whole.has(id) || found?.access?.role === 'none') continue
          const doc = loadCopy(context, schema, parts)
          this.#whole.add(id)
          this.#set(
            id,
            shownDocument(this.#wanted, (name) => doc.find([name])),
          )
        } catch (error) {
          this.#warn(`"${id}"`, error)
        }
      }
    } finally {
      this.isLoaded = true
      this.#changed.emit()
    }
  }

  /** Lists change the cached rows without notice, but only while the server answers and this index is idle. */
  #readRows(): void {
    const rows = new Map(this.#request.source.known.entries())
    this.#replaceRows(this.#rows, rows)
    this.#rows = rows
  }

  #replaceRows(before: ReadonlyMap<string, Shown>, rows: ReadonlyMap<string, Shown>): void {
    for (const id of before.keys()) if (!rows.has(id) && !this.#whole.has(id)) this.text.delete(id)
    for (const [id, row] of rows) if (row !== before.get(id) && !this.#whole.has(id)) this.#set(id, row)
  }

  #warn(what: string, error: unknown): void {
    if (!this.#isEnded) console.warn(`Joinery: cannot search ${what} on this device`, error)
  }

  #isPlain(id: string): boolean {
    const { client, prefix } = this.#request
    return id.startsWith(prefix) && !deviceLists.get(partsOf(client).documents)?.hides(id)
  }

  #watch(document: Document): void {
    if (!this.#isPlain(document.id)) return
    const look = (): void => {
      this.#edited.add(document)
      this.#cancelBatch ??= this.#request.source.context.host.setTimer(BATCH_MS, () => {
        this.#cancelBatch = undefined
        for (const each of this.#edited) this.#read(each)
      })
    }
    this.#stops.push(document.subscribe(look), document.onStatus(look))
    this.#read(document)
  }

  #read(document: Document): void {
    const { id, root, isReady, access } = document
    this.#edited.delete(document)
    if (!isReady || !this.#isPlain(id)) return
    const find = fieldsOfRoot(root)
    const isEmpty = Object.keys(this.#request.schema.fields).every((name) => isUnset(find(name)))
    if (access.role === 'none') this.#remove(id)
    // A copy that has never been loaded is empty, and must not hide the row of a list.
    else if (!isEmpty) {
      this.#whole.add(id)
      if (this.#set(id, shownDocument(this.#wanted, find))) this.#changed.emit()
    }
  }

  #remove(id: string): void {
    this.#whole.delete(id)
    if (this.text.delete(id)) this.#changed.emit()
  }

  #set(id: string, row: Shown): boolean {
    const fields = Object.fromEntries(Object.entries(row).filter(([name]) => !name.startsWith(WHOLE_TEXT)))
    const textOf = (name: string): string => [row[WHOLE_TEXT + name] ?? row[name] ?? []].flat().join('\n')
    return this.text.set(
      id,
      fields,
      this.#request.searched.map((name) => [name, textOf(name)]),
    )
  }
}

const isUnset = (field: Container | undefined): boolean => field === undefined || isUnwritten(field)
