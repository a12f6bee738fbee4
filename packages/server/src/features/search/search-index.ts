/** The text and the shown fields of the documents with one prefix, in memory. */
import type { Doc, Struct } from '@joinery/core'
import { fieldsOf } from '@joinery/core/internal'
import { Refusal } from '@joinery/http'
import { type TextQuery, TextSearch } from '@joinery/query/internal/text-search'
import { type ListQuery, SessionRefusal } from '@joinery/sync'
import { searchedTextOf } from '@joinery/sync/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import { labelOf } from '../../documents/document-name.ts'
import { listedFieldsOf } from '../../documents/listed-fields.ts'
import type { LoadedDocument } from '../../documents/loaded-document.ts'
import { askAll } from '../../policy/ask-all.ts'
import type { Directories } from '../lists/directories.ts'
import type { Directory } from '../lists/directory.ts'
import { readUncached } from '../lists/read-uncached.ts'

/** Edits are collected for this long while a search is open, so that typing does not index a document per key. */
const LIVE_MS = 1_600
/** Edits that affect no open search wait for the next one, but not until their documents have left memory. */
const IDLE_MS = 20_000
/** Other work gets a turn after this time. */
const SLICE_MS = 10
/** If all fields are searched, the first of these that a document has ranks highest. */
const TITLES = ['title', 'name']

export interface IndexOptions extends Pick<ServiceParts, 'registry' | 'loader' | 'hooks' | 'scheduler' | 'onWarning'> {
  readonly directories: Directories
  readonly tenant: string
  readonly prefix: string
  readonly fields: ListQuery['fields']
  /** Undefined for all root fields. */
  readonly searched: readonly string[] | undefined
  /** Returns whether the server can hold more text. */
  readonly hasRoom: () => boolean
}

/** The edits to index: all, or those that affect an open search. */
type Scope = 'all' | 'open'

export interface IndexListener {
  readonly query: TextQuery
  /** The results may have changed. */
  changed(): void
  /** Access to a document may have changed. */
  look(id: string): void
}

export class SearchIndex {
  readonly text: TextSearch = new TextSearch()
  readonly directory: Directory
  readonly listeners: Set<IndexListener> = new Set()
  readonly #options: IndexOptions
  readonly #unwatch: readonly (() => void)[]
  readonly #incarnations = new Map<string, string>()
  /** The documents that have changed since they were last read. */
  #stale: Set<string>
  /** Those that were read, but not indexed, because they affect no open search. */
  readonly #postponed = new Set<string>()
  /** The documents that could not be read, or had no room. */
  readonly #missing = new Set<string>()
  #updating: Promise<void> = Promise.resolve()
  readonly #timers = new Map<Scope, () => void>()
  #turnMs = 0
  #isTidying = false
  #isClosed = false

  constructor(options: IndexOptions) {
    this.#options = options
    this.directory = options.directories.of(options.tenant, options.prefix)
    this.#stale = new Set(this.directory.within(undefined))
    this.#unwatch = [
      this.directory.watchEdits((id) => this.#changed(id)),
      this.directory.watch((id, isListing) => {
        this.#changed(id)
        if (isListing) return
        // The grants of a new incarnation must not reveal the text of the old one.
        if (this.directory.find(id)?.incarnation !== this.#incarnations.get(id)) this.#remove(id)
        for (const listener of this.listeners) listener.look(id)
      }),
    ]
  }

  /** Whether every document is in the index. */
  get isComplete(): boolean {
    return this.#missing.size === 0
  }

  /** Resolves once the index includes every commit so far. Throws `SessionRefusal` if there is too much text. */
  async current(): Promise<void> {
    await this.directory.loaded
    await this.#update('all')
    if (this.isComplete || this.#options.hasRoom()) return
    throw new SessionRefusal('payload_too_large', 'the server has no room for this index: search fewer documents')
  }

  listen(listener: IndexListener): void {
    this.listeners.add(listener)
    void this.#update('all')
  }

  /** Tries the missing documents again. */
  retry(): void {
    for (const id of this.#missing) this.#changed(id)
  }

  close(): void {
    this.#isClosed = true
    for (const cancel of this.#timers.values()) cancel()
    for (const unwatch of this.#unwatch) unwatch()
    this.#options.directories.release(this.#options.tenant, this.directory)
  }

  #changed(id: string): void {
    this.#stale.add(id)
    this.#schedule(this.listeners.size > 0 ? 'open' : 'all')
  }

  #schedule(scope: Scope): void {
    if (this.#timers.has(scope) || this.#isClosed) return
    const update = (): void => void this.#update(scope)
    this.#timers.set(scope, this.#options.scheduler.after(scope === 'open' ? LIVE_MS : IDLE_MS, update))
  }

  #update(scope: Scope): Promise<void> {
    this.#timers.get(scope)?.()
    this.#timers.delete(scope)
    this.#updating = this.#updating.then(async () => {
      const ids = [...(scope === 'all' ? new Set([...this.#stale, ...this.#postponed]) : this.#stale)]
      this.#stale = new Set()
      await askAll(ids, (id) => this.#index(id, scope))
      if (this.#postponed.size > 0) this.#schedule('all')
      if (ids.every((id) => this.#postponed.has(id))) return
      for (const listener of this.listeners) listener.changed()
      void this.#tidy()
    })
    return this.#updating
  }

  async #tidy(): Promise<void> {
    if (this.#isTidying) return
    this.#isTidying = true
    for (const _ of this.text.tidy()) {
      if (this.#isClosed) break
      await this.#pause()
    }
    this.#isTidying = false
  }

  async #pause(): Promise<void> {
    const { scheduler } = this.#options
    if (scheduler.nowMs() < this.#turnMs) return
    await new Promise<void>((resolve) => void scheduler.after(0, resolve))
    this.#turnMs = scheduler.nowMs() + SLICE_MS
  }

  async #index(id: string, scope: Scope): Promise<void> {
    this.#postponed.delete(id)
    if (this.#isClosed) return
    await this.#pause()
    const key = { tenant: this.#options.tenant, id }
    try {
      await readUncached(key, this.#options, (loaded) => this.#take(id, loaded, scope))
    } catch (error) {
      if (!this.#missing.has(id)) this.#options.onWarning?.(`${labelOf(key)} is missing from searches`, error)
      this.#remove(id)
      this.#missing.add(id)
    }
  }

  #take(id: string, loaded: LoadedDocument | undefined, scope: Scope): void {
    const doc = loaded?.doc
    const { fields: shown, searched = doc && rootNamesOf(doc), hasRoom } = this.#options
    this.#missing.delete(id)
    if (loaded === undefined || doc === undefined || searched === undefined || !this.#isReadable(doc)) this.#remove(id)
    else if (!hasRoom()) {
      this.#remove(id)
      this.#missing.add(id)
    } else {
      const texts = searched.map((name) => [name, searchedTextOf((field) => doc.find([field]), name)] as const)
      if (scope === 'open' && ![...this.listeners].some(({ query }) => this.text.affects(id, texts, query))) {
        this.#postponed.add(id)
        return
      }
      const values = Object.entries(listedFieldsOf(doc, Object.keys(shown)))
      const fields = values.map(([name, value]) => [name, value ?? shown[name]]).filter(([, value]) => value !== null)
      this.text.set(id, Object.fromEntries(fields), texts)
      // The document's own copy is decoded piecewise, and would keep seven strings on the heap.
      this.#incarnations.set(id, loaded.head.incarnation)
    }
  }

  #remove(id: string): void {
    this.text.delete(id)
    this.#incarnations.delete(id)
  }

  /** An encrypted document is not. */
  #isReadable(doc: Doc): boolean {
    try {
      this.#options.hooks.checkContent(doc)
      return true
    } catch (error) {
      if (error instanceof Refusal) return false
      throw error
    }
  }
}

function rootNamesOf(doc: Doc): string[] {
  const names = fieldsOf(doc.find([]) as Struct).map(([name]) => name)
  return [...new Set([TITLES.find((name) => names.includes(name)) ?? '', ...names])]
}
