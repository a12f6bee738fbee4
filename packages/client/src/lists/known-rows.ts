/** A local cache of a collection's rows, shown, edited or prefetched, that serves its lists offline. */

import { listName } from '../local/records.ts'
import { storeCode, usableStorage } from '../local/storage-error.ts'
import { type EditedRowsOptions, editedRows } from './edited-rows.ts'
import { fetchedRows } from './fetched-rows.ts'
import type { RowReader, Shown } from './shown-fields.ts'

export interface KnownRowsOptions extends EditedRowsOptions {
  /** The collection's name in the storage. */
  readonly name: string
  readonly rowOf: RowReader
  /** Whether the values of a document must stay out of the cache. */
  readonly hides: (id: string) => boolean
}

interface Known {
  /** Undefined if the document has left the lists. */
  readonly row: Shown | undefined
  readonly atMs: number
  /** Whether no list has received the row, which then goes when its document is evicted. */
  readonly isFetched?: boolean
}

/** Minimum interval between writes, because each one rewrites all rows. */
const WRITE_MS = 1_000

/** The key of the time until which the stored rows include this device's edits. */
const editedName = (scope: string, name: string): string => listName(scope, `edited ${name}`)

export class KnownRows {
  readonly #options: KnownRowsOptions
  #rows = new Map<string, Known>()
  /** The storage scope of the user who owns these rows. */
  #scope: string
  /** Set while a write is scheduled. */
  #cancelWrite: (() => void) | undefined
  #isLoaded = false
  #writtenMs = -Infinity
  /** Resolves when the stored rows have been loaded. */
  readonly ready: Promise<void>
  /** Resolves when the rows include earlier edits. */
  readonly #edited: Promise<void>
  /** The scope whose rows include all saved edits. */
  #editedScope: string | undefined

  constructor(options: KnownRowsOptions) {
    this.#options = options
    this.#scope = options.context.scope
    this.ready = this.#resume()
      .catch(() => {
        // Ignore read errors: the stored rows are only a cache, which the next connection refills.
      })
      .then(() => {
        this.#isLoaded = true
      })
    this.#edited = this.#addEdited().catch((error: unknown) => {
      if (storeCode(error) !== 'STORE_CLOSED') console.warn('Joinery: cannot add edited documents to a list', error)
    })
  }

  /** The current user's rows. */
  get #own(): Map<string, Known> {
    const { scope } = this.#options.context
    if (scope !== this.#scope) this.#rows = new Map()
    this.#scope = scope
    return this.#rows
  }

  get(id: string): Shown | undefined {
    return this.#own.get(id)?.row
  }

  *entries(): Iterable<readonly [id: string, row: Shown]> {
    for (const [id, { row }] of this.#own) if (row) yield [id, row]
  }

  /** Adds the rows of prefetched documents, where they are more recent. */
  async addFetched(): Promise<void> {
    const { context, prefix, fields } = this.#options
    await this.#edited
    const [store, { scope }] = [(await usableStorage(context))?.store, context]
    const fetched = store ? await fetchedRows(store, scope, prefix) : []
    if (scope !== context.scope) return
    const [rows, names] = [this.#own, Object.keys(fields)]
    for (const [id, { isFetched }] of rows) if (isFetched) rows.delete(id)
    for (const [id, all, atMs] of fetched) {
      const values = names.map((name) => all[name] ?? fields[name] ?? null)
      const known = rows.get(id)
      if (atMs > (known?.atMs ?? 0)) rows.set(id, { row: this.#options.rowOf(values), atMs, isFetched: !known?.row })
    }
  }

  /** Reads each edit only once, so that a row which a live list has removed stays away. */
  async #addEdited(): Promise<void> {
    const { context, name, hides } = this.#options
    await this.ready
    const [storage, { scope }] = [await usableStorage(context), context]
    if (!storage) return
    const sinceMs = Number((await storage.store.value(editedName(scope, name))) ?? 0)
    const isNew = (id: string, atMs: number): boolean =>
      scope === context.scope && atMs > Math.max(sinceMs, this.#own.get(id)?.atMs ?? 0) && !hides(id)
    for await (const [id, row, atMs] of editedRows(storage, this.#options, isNew))
      if (isNew(id, atMs)) this.set(id, row)
    this.#editedScope = scope
  }

  set(id: string, row: Shown | undefined): void {
    const { host } = this.#options.context
    this.#own.set(id, { row, atMs: host.nowMs() })
    if (this.#cancelWrite !== undefined) return
    const waitMs = Math.max(0, this.#writtenMs + WRITE_MS - host.nowMs())
    this.#cancelWrite = host.setTimer(waitMs, () => this.flush())
  }

  /** Performs a scheduled write immediately, for example because the client is closing. */
  flush(): void {
    if (this.#cancelWrite === undefined) return
    this.#cancelWrite()
    this.#cancelWrite = undefined
    void this.#write()
  }

  async #write(): Promise<void> {
    const { context, name } = this.#options
    this.#writtenMs = context.host.nowMs()
    if (!this.#isLoaded) await this.ready
    const storage = await usableStorage(context)
    const hasEdits = this.#editedScope === context.scope
    const text = JSON.stringify(
      [...this.#own].flatMap(([id, { row, atMs, isFetched }]) => (row && !isFetched ? [[id, row, atMs]] : [])),
    )
    const [scope, atMs] = [this.#scope, this.#writtenMs]
    try {
      await storage?.store.setValue(listName(scope, name), text)
      if (hasEdits) await storage?.store.setValue(editedName(scope, name), `${atMs}`)
    } catch {
      // Ignore write errors: the stored rows are only a cache, which the next connection refills.
    }
  }

  async #resume(): Promise<void> {
    const { context, name } = this.#options
    const storage = await context.storage()
    const { scope } = context
    const text = await storage?.store.value(listName(scope, name))
    if (scope !== context.scope) return this.#resume()
    const stored = JSON.parse(text ?? '[]') as [id: string, row: Shown, atMs?: number][]
    // Rows received from the server during the read are newer, so they override the stored rows.
    this.#rows = new Map<string, Known>([
      ...stored.map(([id, row, atMs = 0]) => [id, { row, atMs }] as const),
      ...this.#own,
    ])
  }
}
