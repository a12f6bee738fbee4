/** A local cache of a collection's rows, shown or prefetched, that serves its lists offline. */

import type { ListQuery } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import { listName } from '../local/records.ts'
import { usableStorage } from '../local/storage-error.ts'
import { fetchedRows } from './fetched-rows.ts'
import type { RowReader, Shown } from './shown-fields.ts'

export interface KnownRowsOptions {
  readonly context: ClientContext
  /** The collection's name in the storage. */
  readonly name: string
  readonly prefix: string
  readonly fields: ListQuery['fields']
  readonly rowOf: RowReader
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
    await this.ready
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
    const text = JSON.stringify(
      [...this.#own].flatMap(([id, { row, atMs, isFetched }]) => (row && !isFetched ? [[id, row, atMs]] : [])),
    )
    await storage?.store.setValue(listName(this.#scope, name), text).catch(() => {
      // Ignore write errors: the stored rows are only a cache, which the next connection refills.
    })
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
