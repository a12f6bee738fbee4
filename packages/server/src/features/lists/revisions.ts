/** Tracks the revisions of the documents with an id prefix, for devices that keep copies of them up to date. */
import type { ListQuery } from '@joinery/sync'
import { authorOf } from '../../documents/attributes.ts'
import { labelOf } from '../../documents/document-name.ts'
import { askAll } from '../../policy/ask-all.ts'
import type { CollectionOptions } from './collection.ts'
import type { Directory } from './directory.ts'
import { SharedQuery } from './shared-query.ts'

export const revisionsQuery: ListQuery = { fields: { type: null, incarnation: null, version: null, time: null } }

/** Commits are collected for this long, so that typing does not send every device a row per keystroke. */
const BATCH_MS = 1_000

export class Revisions {
  readonly shared: SharedQuery = new SharedQuery(revisionsQuery)
  readonly directory: Directory
  readonly #options: CollectionOptions
  readonly #changed = new Set<string>()
  readonly #unwatch: readonly (() => void)[]
  #cancelBatch: (() => void) | undefined
  #dating: Promise<unknown> = Promise.resolve()

  constructor(options: CollectionOptions) {
    this.#options = options
    this.directory = options.directories.of(options.tenant, options.prefix)
    const onChange = (id: string): void => {
      this.#changed.add(id)
      this.#cancelBatch ??= options.scheduler.after(BATCH_MS, () => this.#flush())
    }
    this.#unwatch = [this.directory.watch(onChange), this.directory.watchEdits(onChange)]
    for (const id of this.directory.within(undefined)) this.#changed.add(id)
  }

  /** Resolves when the rows include every commit so far. Times cost a read per document, and are then kept. */
  async complete(isDated: boolean): Promise<void> {
    await this.directory.loaded
    this.#flush()
    if (!isDated) return
    this.#dating = this.#dating.then(() => askAll(this.shared.items, ({ id }) => this.#date(id)))
    await this.#dating
  }

  review(): void {
    for (const listener of this.shared.listeners) listener.review()
  }

  close(): void {
    this.#cancelBatch?.()
    for (const unwatch of this.#unwatch) unwatch()
    this.#options.directories.release(this.#options.tenant, this.directory)
  }

  #flush(): void {
    this.#cancelBatch?.()
    this.#cancelBatch = undefined
    for (const id of this.#changed) {
      const known = this.directory.find(id)
      const fields = known && { type: known.described.type, incarnation: known.incarnation, version: known.latest }
      this.shared.put(id, fields && { id, fields })
      for (const listener of this.shared.listeners) listener.look(id)
    }
    this.#changed.clear()
  }

  async #date(id: string): Promise<void> {
    const { store, tenant, onWarning } = this.#options
    const fields = this.shared.get(id)
    if (!fields || 'time' in fields) return
    const [last] = await store.log({ tenant, id }, { after: Number(fields.version) - 1, limit: 1 }).catch((error) => {
      // The time only affects the order of prefetching.
      onWarning?.(`cannot read the last change of ${labelOf({ tenant, id })}`, error)
      return []
    })
    const time = last ? Date.parse(authorOf(last).time) : 0
    if (this.shared.get(id) === fields) this.shared.put(id, { id, fields: { time, ...fields } })
  }
}
