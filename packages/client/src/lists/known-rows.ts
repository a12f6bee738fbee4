/** A local cache of the rows that a collection's lists last showed, used to serve lists offline. */

import type { ClientContext } from '../client/context.ts'
import { listName } from '../local/records.ts'
import { usableStorage } from '../local/storage-error.ts'
import type { Shown } from './shown-fields.ts'

export interface KnownRowsOptions {
  readonly context: ClientContext
  /** The collection's name in the storage. */
  readonly name: string
}

/** Minimum interval between writes, because each one rewrites all rows. */
const WRITE_MS = 1_000

export class KnownRows {
  readonly #options: KnownRowsOptions
  #rows = new Map<string, Shown>()
  /** The storage scope of the user who owns these rows. */
  #scope: string
  /** Set while a write is scheduled. */
  #cancelWrite: (() => void) | undefined
  /** Ids removed while the stored rows were still loading. Undefined afterwards. */
  #gone: Set<string> | undefined = new Set()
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
        this.#gone = undefined
      })
  }

  /** The current user's rows. */
  get #own(): Map<string, Shown> {
    const { scope } = this.#options.context
    if (scope !== this.#scope) this.#rows = new Map()
    this.#scope = scope
    return this.#rows
  }

  get(id: string): Shown | undefined {
    return this.#own.get(id)
  }

  entries(): Iterable<readonly [id: string, row: Shown]> {
    return this.#own
  }

  set(id: string, row: Shown | undefined): void {
    if (row !== undefined) this.#own.set(id, row)
    else {
      this.#own.delete(id)
      this.#gone?.add(id)
    }
    if (this.#cancelWrite !== undefined) return
    const { host } = this.#options.context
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
    if (this.#gone !== undefined) await this.ready
    const storage = await usableStorage(context)
    const text = JSON.stringify([...this.#own])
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
    const stored = JSON.parse(text ?? '[]') as [string, Shown][]
    // Rows received from the server during the read are newer, so they override the stored rows.
    this.#rows = new Map([...stored.filter(([id]) => !this.#gone?.has(id)), ...this.#own])
  }
}
