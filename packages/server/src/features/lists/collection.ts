/** Tracks the documents with a given id prefix, and the field values that lists display for them. */

import { isSameJson } from '@joinery/core'
import { type DocumentKey, type ListQuery, SessionRefusal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { currentListing } from '../../documents/attributes.ts'
import { describe } from '../../documents/describe.ts'
import { labelOf } from '../../documents/document-name.ts'
import { describedHead } from '../../documents/outcome.ts'
import { askAll } from '../../policy/ask-all.ts'
import type { Directories } from './directories.ts'
import type { Directory, Known } from './directory.ts'
import { readUncached } from './read-uncached.ts'
import { type Row, SharedQuery } from './shared-query.ts'

export interface CollectionOptions
  extends Pick<ServiceParts, 'store' | 'registry' | 'loader' | 'limits' | 'scheduler' | 'onWarning' | 'hooks'> {
  readonly directories: Directories
  readonly tenant: string
  readonly prefix: string
}

interface Read {
  readonly head: Known
  /** Undefined until the document's fields have been read. */
  readonly row: Row | undefined
  /** Whether all requested fields are present and up to date. */
  readonly isComplete: boolean
}

interface Joined {
  readonly shared: SharedQuery
  readonly directory: Directory
}

/** The number of documents added to a new query before yielding to the event loop. */
const AT_ONCE = 2_000

export class Collection {
  readonly prefix: string
  readonly #options: CollectionOptions
  readonly #fields = new Set<string>()
  /** The queries of open lists, keyed by their serialized parameters. */
  readonly #queries = new Map<string, SharedQuery>()
  #directory: Directory | undefined
  /** For each query, a promise that resolves once all documents have been evaluated. */
  readonly #filled = new WeakMap<SharedQuery, Promise<void>>()
  #rows = new Map<string, Read>()
  /** Whether loading failed because the documents could not be read or exceeded the limit. */
  #hasFailed = false
  #unwatch: () => void = () => {}
  #cancelRest: () => void = () => {}
  #described: Promise<void> = Promise.resolve()

  constructor(options: CollectionOptions) {
    this.#options = options
    this.prefix = options.prefix
  }

  get fields(): ReadonlySet<string> {
    return this.#fields
  }

  get isUsed(): boolean {
    return this.#queries.size > 0
  }

  /** The total number of results across all queries. Each result uses memory. */
  get matches(): number {
    return [...this.#queries.values()].reduce((sum, { size }) => sum + size, 0)
  }

  /** Adds fields to the set cached in document attributes. Throws `SessionRefusal` if there are too many. */
  #include(fields: readonly string[]): void {
    const { collectionFieldsMax } = this.#options.limits
    const all = new Set([...this.#fields, ...fields])
    if (all.size > collectionFieldsMax) {
      const message = `lists of "${this.prefix}" can show at most ${collectionFieldsMax} different fields`
      throw new SessionRefusal('payload_too_large', message)
    }
    if (all.size === this.#fields.size) return
    for (const field of fields) this.#fields.add(field)
    this.#rows = new Map()
  }

  /** Resolves to a query's complete result, which stays up to date until `leave`. Throws `SessionRefusal`. */
  async join(query: ListQuery): Promise<Joined> {
    const { fields, where, sort, locale, arrays } = query
    const name = JSON.stringify([fields, where, sort, locale, arrays])
    const shared = this.#queries.get(name) ?? new SharedQuery(query)
    this.#include(Object.keys(fields))
    this.#queries.set(name, shared)
    shared.holders += 1
    this.#cancelRest()
    const directory = this.#open()
    const filled = this.#filled.get(shared) ?? this.#complete(directory).then(() => this.#fill(shared, directory))
    this.#filled.set(shared, filled)
    try {
      await filled
      return { shared, directory }
    } catch (error) {
      this.leave(shared)
      throw error
    }
  }

  /** Releases a query. The rows stay cached for a while, for later HTTP requests and reconnecting clients. */
  leave(shared: SharedQuery): void {
    shared.holders -= 1
    if (shared.holders > 0) return
    for (const [name, each] of this.#queries) if (each === shared) this.#queries.delete(name)
    if (this.isUsed) return
    const { scheduler, limits } = this.#options
    if (this.#hasFailed) this.#rest()
    else this.#cancelRest = scheduler.after(limits.residentIdleMsMax, () => this.#rest())
  }

  #open(): Directory {
    const { directories, tenant } = this.#options
    if (this.#directory !== undefined) return this.#directory
    this.#directory = directories.of(tenant, this.prefix)
    this.#unwatch = this.#directory.watch((id, isListing) => this.#changed(id, isListing))
    return this.#directory
  }

  async #fill(shared: SharedQuery, directory: Directory): Promise<void> {
    const { scheduler } = this.#options
    const ids = [...directory.within(undefined)]
    for (let from = 0; from < ids.length; from += AT_ONCE) {
      if (from > 0) await new Promise<void>((resolve) => void scheduler.after(0, resolve))
      for (const id of ids.slice(from, from + AT_ONCE)) shared.put(id, this.#row(id))
    }
  }

  #rest(): void {
    if (this.#directory === undefined) return
    this.#unwatch()
    this.#options.directories.release(this.#options.tenant, this.#directory)
    this.#directory = undefined
    this.#hasFailed = false
    this.#rows = new Map()
  }

  review(): void {
    for (const { listeners } of this.#queries.values()) for (const listener of [...listeners]) listener.review()
  }

  #changed(id: string, isListing: boolean): void {
    const before = this.#rows.get(id)?.row
    if (this.#isMissing(id)) void this.#describeAll([id])
    // On a shared store every edit changes the attributes, so skip edits that leave the row unchanged.
    if (isListing && before !== undefined && this.#row(id) === before) return
    for (const shared of this.#queries.values()) {
      if (shared.put(id, this.#row(id))) for (const listener of [...shared.listeners]) listener.look(id)
    }
  }

  /** Returns a document's list row, or undefined if it does not exist or its fields have not been read. */
  #row(id: string): Row | undefined {
    return this.#read(id)?.row
  }

  #isMissing(id: string): boolean {
    return this.#read(id)?.isComplete === false
  }

  #read(id: string): Read | undefined {
    const head = this.#directory?.find(id)
    const known = this.#rows.get(id)
    if (head === undefined) this.#rows.delete(id)
    if (head === undefined || known?.head === head) return head && known
    const fields = this.#fields.size === 0 ? {} : currentListing(head)
    const isComplete = fields !== undefined && [...this.#fields].every((name) => Object.hasOwn(fields, name))
    // Keep showing the stale row until its fields have been reloaded.
    const row = fields === undefined || isSameJson(known?.row?.fields, fields) ? known?.row : { id, fields }
    const read = { head, row, isComplete }
    this.#rows.set(id, read)
    return read
  }

  /** Resolves once the fields of all documents are available. */
  async #complete(directory: Directory): Promise<void> {
    try {
      await directory.loaded
    } catch (error) {
      this.#hasFailed = true
      throw error
    }
    const missing = [...directory.within(undefined)].filter((id) => this.#isMissing(id))
    this.#described = this.#described.then(() => this.#describeAll(missing))
    return this.#described
  }

  async #describeAll(ids: readonly string[]): Promise<void> {
    await askAll(ids, async (id) => {
      // Another list may have loaded these fields in the meantime.
      if (!this.#isMissing(id)) return
      const key = { tenant: this.#options.tenant, id }
      const task = (): Promise<void> => this.#describe(key)
      await (this.#options.hooks.loadGuard?.write(key, task, 0) ?? task()).catch((error: unknown) => {
        // Only warn: the next list request or edit triggers a retry.
        this.#options.onWarning?.(`the fields of ${labelOf(key)} are missing from lists`, error)
      })
    })
  }

  /** Backfills list fields for a document last written before the list existed, or by a server unaware of it. */
  #describe(key: DocumentKey): Promise<void> {
    const { store, registry, directories } = this.#options
    return readUncached(key, this.#options, async (loaded, resident) => {
      if (loaded?.doc === undefined) return
      const wanted = { fields: [...this.#fields], isShared: store.watch !== undefined }
      const head = describedHead(loaded.head, loaded.doc, { wanted })
      if (head.attributes !== loaded.head.attributes) {
        await describe(store, head)
        if (resident !== undefined) registry.keep({ ...resident, head })
      }
      directories.note(head)
    })
  }
}
