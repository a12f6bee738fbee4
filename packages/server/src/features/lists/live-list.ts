/** One client's live document list: the results of a query, filtered to the documents it may read. */
import { isSameJson } from '@joinery/core'
import {
  encodeListUpdate,
  type ListedValue,
  type ListQuery,
  type ListUpdate,
  type ListValues,
  type Principal,
  SessionRefusal,
} from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import type { ListedFields } from '../../documents/attributes.ts'
import type { ListAnswer } from '../../session-documents.ts'
import { FollowedList, type FollowedListOptions } from './followed-list.ts'
import { type ReadableOptions, readable } from './readable.ts'
import type { QueryListener, SharedQuery } from './shared-query.ts'

export interface LiveListOptions extends ReadableOptions, FollowedListOptions, Pick<ServiceParts, 'limits'> {
  readonly query: ListQuery
  readonly release: () => void
}

type Rows = ReadonlyMap<string, ListedFields>

/** The number of documents whose permissions are checked before yielding to the event loop. */
const AT_ONCE = 2_000
/** The minimum batch size for permission checks when there is no policy. */
const TOGETHER = 100

export class LiveList extends FollowedList implements QueryListener {
  readonly #options: LiveListOptions
  readonly #shared: SharedQuery
  /** The rows last sent to the client. */
  readonly #told = new Map<string, ListedFields>()
  /** Documents that may have changed since they were last sent. */
  #changed = new Set<string>()
  /** Whether all documents need to be rechecked. */
  #isReviewed = true
  /** The last document of a list that has reached its limit. */
  #last: string | undefined
  #isBusy = false
  #isTold = false
  #principal: Principal

  constructor(shared: SharedQuery, options: LiveListOptions) {
    super(options)
    this.#shared = shared
    this.#options = options
    this.#principal = options.principal
    shared.listeners.add(this)
  }

  review(principal: Principal = this.#principal): void {
    this.#principal = principal
    this.#isReviewed = true
    this.signal()
  }

  look(id: string): void {
    // Ignore documents that sort past the end of a full list, except during a refresh, when the end is not yet known.
    if (!this.#isBusy && this.#last !== undefined && !this.#told.has(id) && this.#isBehind(id, this.#last)) return
    this.#changed.add(id)
    this.signal()
  }

  /** Whether a document fails to match the query, or sorts after the last document in the list. */
  #isBehind(id: string, last: string): boolean {
    return this.#shared.get(id) === undefined || this.#shared.isBefore(last, id)
  }

  /** Reads a page of the current list. Throws `SessionRefusal` if it has too many documents. */
  async read(cursor?: string): Promise<ListAnswer<ListedValue>> {
    const from = cursor === undefined ? 0 : this.#shared.countTo(cursor)
    const { limit = Number.POSITIVE_INFINITY } = this.#options.query
    // Read one extra document to detect whether another page follows.
    const found = [...(await this.#first(from, limit + 1))].map(([id, fields]) => ({ id, fields }))
    const items = found.slice(0, limit)
    const next = found.length > limit ? (this.#cursorAfter(items) ?? cursor) : undefined
    return { items, ...(next !== undefined && { cursor: next }) }
  }

  /** Returns the cursor for the next page, skipping items that changed or were removed during the read. */
  #cursorAfter(items: ListAnswer<ListedValue>['items']): string | undefined {
    const last = items.findLast(({ id, fields }) => this.#shared.get(id) === fields)
    return last && this.#shared.cursorOf(last.id)
  }

  protected async nextUpdate(): Promise<Uint8Array | undefined> {
    const isWhole = !this.#isTold
    this.#isTold = true
    this.#isBusy = true
    const { rows, gone } = await this.#news().finally(() => {
      this.#isBusy = false
    })
    const isNews = isWhole || rows.length + gone.length > 0
    return isNews ? encodeListUpdate({ isWhole, rows, gone }) : undefined
  }

  /** Returns the rows changed or removed since the last update, and marks them as sent. */
  async #news(): Promise<Pick<ListUpdate<ListedValue>, 'rows' | 'gone'>> {
    const changed = this.#changed
    const isPart = this.#options.query.limit === undefined && !this.#isReviewed
    this.#changed = new Set()
    this.#isReviewed = false
    if (isPart) return this.#difference(changed, new Map(await this.#allowed([...changed])))
    const first = await this.#first()
    return this.#difference(new Set([...this.#told.keys(), ...first.keys()]), first)
  }

  /** Returns up to `most` readable documents, starting at index `from`. */
  async #first(from = 0, most = this.#options.query.limit ?? Number.POSITIVE_INFINITY): Promise<Rows> {
    const { query, limits, scheduler, gate } = this.#options
    const { listedDocumentsMax } = limits
    const count = Math.min(most, listedDocumentsMax + 1)
    const found = new Map<string, ListedFields>()
    const { items } = this.#shared
    for (let at = from, rested = from; at < items.length && found.size < count;) {
      if (at - rested >= AT_ONCE) {
        await new Promise<void>((resolve) => void scheduler.after(0, resolve))
        rested = at
      }
      // A policy is called per document, so check as few as possible. Without a policy, larger batches are cheaper.
      const lacking = Math.min(AT_ONCE, count - found.size)
      const next = items.slice(at, at + (gate.isOpen ? Math.max(TOGETHER, lacking) : lacking))
      const ids = next.map(({ id }) => id)
      for (const [id, fields] of await this.#allowed(ids)) if (found.size < count) found.set(id, fields)
      at += next.length
    }
    this.#requireRoom(found.size)
    this.#last = found.size === query.limit ? [...found.keys()].at(-1) : undefined
    return found
  }

  #requireRoom(size: number): void {
    const { listedDocumentsMax } = this.#options.limits
    if (size <= listedDocumentsMax) return
    const message = `the list has more than ${listedDocumentsMax} documents: set a limit to request fewer`
    throw new SessionRefusal('payload_too_large', message)
  }

  /** Filters `ids` to the documents that match the query and that the client may read. */
  async #allowed(ids: readonly string[]): Promise<readonly (readonly [id: string, fields: ListedFields])[]> {
    const matching = ids.filter((id) => this.#shared.get(id) !== undefined)
    const known = (id: string): 'reader' | 'none' => (this.#told.has(id) ? 'reader' : 'none')
    const documents = await readable(this.#principal, matching, { ...this.#options, known })
    return documents.flatMap(({ id, role }) => {
      const fields = this.#shared.get(id)
      return role === 'none' || fields === undefined ? [] : [[id, fields] as const]
    })
  }

  /** Diffs the documents in `ids` against the rows last sent. `now` holds those that are currently in the list. */
  #difference(ids: Iterable<string>, now: Rows): Pick<ListUpdate<ListedValue>, 'rows' | 'gone'> {
    const names = Object.keys(this.#options.query.fields)
    const rows: [string, ListValues<ListedValue>][] = []
    const gone: string[] = []
    for (const id of ids) {
      const [before, after] = [this.#told.get(id), now.get(id)]
      if (after === undefined) {
        if (this.#told.delete(id)) gone.push(id)
      } else if (before === undefined || names.some((name) => !isSameJson(after[name] ?? null, before[name] ?? null))) {
        this.#told.set(id, after)
        rows.push([id, names.map((name) => after[name] ?? null)])
      }
    }
    this.#requireRoom(this.#told.size)
    return { rows, gone }
  }

  override release(): void {
    this.#shared.listeners.delete(this)
    this.#options.release()
    super.release()
  }
}
