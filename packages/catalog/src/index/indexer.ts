/**
 * Updates the stored shard indexes in the background, throttled so that writes have priority. If a crash leaves an
 * index out of date, the shard is loaded from its document at the next start.
 */
import { durableStateOf, type JoineryNode } from '@joinery/node'
import type { StoredDocuments } from '@joinery/node/internal'
import type { Scheduler } from '@joinery/sync'
import { documentOf, type Shard } from '../model/shards.ts'
import type { Table } from '../query/table.ts'
import type { IndexedDocument, IndexedState, IndexValues } from './index-values.ts'

/** How long changes are batched before an index is written. */
const DELAY_MS = 1_000
/** After each shard, the indexer pauses for this multiple of the time spent, within the bounds below. */
const REST = 10
const REST_MS_MIN = 20
const REST_MS_MAX = 1_000
/** The pause after a failed write. */
const FAILED_MS = 10_000
/** The maximum number of incremental changes stored for a shard before its entries are repacked. */
const CHANGES_MAX = 64
/** Time limit for writing indexes during shutdown. */
const STOP_MS = 2_000

export interface IndexerOptions {
  readonly values: IndexValues
  readonly table: Table
  readonly node: JoineryNode
  readonly stored: StoredDocuments
  readonly scheduler: Scheduler
  /** Describes the shard's document. Returns undefined while the table may be out of sync with it. */
  readonly describe: (shard: Shard) => IndexedDocument | undefined
}

export class Indexer {
  readonly #options: IndexerOptions
  /** Shards whose stored index is out of date, ordered from longest to shortest wait. */
  readonly #due = new Set<Shard>()
  /** The document state at which each shard was packed. Set only while the store and the table hold the same data. */
  readonly #stored = new Map<Shard, string>()
  #cancel: (() => void) | undefined
  #isStopped = false

  constructor(options: IndexerOptions) {
    this.#options = options
  }

  /** Loads a shard's stored index into the table. Returns its document summary, or undefined on failure. */
  async open(shard: Shard): Promise<IndexedDocument | undefined> {
    const { values, table, node } = this.#options
    const state = durableStateOf(node, documentOf(shard))
    if (state === undefined) return undefined
    const stored = await values.read(shard).catch(() => {
      // The index is only a cache. Fall back to loading the document, which reports any store failure.
      return undefined
    })
    // Changes from a peer may have reached the table during the read, making the index stale.
    if (stored === undefined || durableStateOf(node, documentOf(shard)) !== state) return undefined
    const { content, packed, later } = stored
    const isLater = later?.state === state && later?.since === content.state
    if (content.state !== state && !isLater) return undefined
    if (!table.open(shard, packed, content.unadded)) return undefined
    this.#stored.set(shard, content.state)
    if (!isLater) return content
    table.repeat(later.changes, later.unadded)
    return later
  }

  /** Marks a shard's stored index as out of date and schedules a write. */
  changed(shard: Shard): void {
    this.#due.add(shard)
    if (this.#cancel === undefined && !this.#isStopped) this.#wait(DELAY_MS)
  }

  /** Call this when a shard has left the table. */
  forget(shard: Shard): void {
    this.#due.delete(shard)
    this.#stored.delete(shard)
  }

  /** Flushes pending indexes for at most `STOP_MS`, so that a hung store cannot keep the process running. */
  async stop(): Promise<void> {
    this.#cancel?.()
    this.#isStopped = true
    await new Promise<void>((resolve) => {
      const cancel = this.#options.scheduler.after(STOP_MS, resolve)
      void this.#finish().finally(() => {
        cancel()
        resolve()
      })
    })
  }

  async #finish(): Promise<void> {
    const { stored, scheduler } = this.#options
    const endMs = scheduler.nowMs() + STOP_MS
    for (const shard of this.#due) {
      if (scheduler.nowMs() > endMs) return
      // An empty submit waits until all earlier changes are durable.
      await stored
        .submit(documentOf(shard), [])
        .then(() => this.#write(shard))
        .catch(() => {
          // Ignore the error: the next startup detects the stale index and loads the document instead.
        })
    }
  }

  #wait(ms: number): void {
    this.#cancel = this.#options.scheduler.after(ms, () => {
      void this.#next()
    })
  }

  async #next(): Promise<void> {
    const [shard] = this.#due
    const restMs = shard === undefined ? 0 : await this.#writeNext(shard)
    this.#cancel = undefined
    if (this.#due.size > 0 && !this.#isStopped) this.#wait(restMs)
  }

  /** Writes a shard's index. Returns how long to pause afterwards, in milliseconds. */
  async #writeNext(shard: Shard): Promise<number> {
    const { scheduler } = this.#options
    const fromMs = scheduler.nowMs()
    this.#due.delete(shard)
    try {
      if (!(await this.#write(shard))) this.#due.add(shard)
    } catch {
      // The disk may be full.
      this.#due.add(shard)
      return FAILED_MS
    }
    return Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, REST * (scheduler.nowMs() - fromMs)))
  }

  /** Writes a shard's index. Returns false if the shard has non-durable changes or the table may be stale. */
  async #write(shard: Shard): Promise<boolean> {
    const { values, table, node, stored, describe } = this.#options
    if (!stored.has(documentOf(shard))) return true
    const [state, document] = [durableStateOf(node, documentOf(shard)), describe(shard)]
    if (state === undefined || document === undefined) return false
    const about: IndexedState = { ...document, state, unadded: table.unadded(shard) }
    const since = this.#stored.get(shard)
    const changes = since === undefined ? [] : table.changes(shard)
    if (since !== undefined && changes.length <= CHANGES_MAX) {
      await values.writeChanges(shard, { ...about, since, changes })
      return true
    }
    // Incremental changes have no valid base until the new packed entries are stored.
    this.#stored.delete(shard)
    await values.write(shard, about, table.pack(shard))
    if (stored.has(documentOf(shard))) this.#stored.set(shard, state)
    return true
  }
}
