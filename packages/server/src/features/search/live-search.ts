/** One client's live search. Each update has all results, because one edit can change their whole order. */
import type { TextQuery } from '@joinery/query/internal/text-search'
import { encodeListUpdate, type Principal } from '@joinery/sync'
import { FollowedList, type FollowedListOptions } from '../lists/followed-list.ts'
import { type Asked, readableMatches } from './readable-matches.ts'
import type { IndexListener, SearchIndex } from './search-index.ts'

interface LiveSearchOptions extends Asked, FollowedListOptions {
  /** The shown fields, in the order of a row's values. */
  readonly names: readonly string[]
  readonly release: () => void
}

export class LiveSearch extends FollowedList implements IndexListener {
  readonly #index: SearchIndex
  #options: LiveSearchOptions
  /** The last update, and its documents. */
  #sent: { readonly text: string; readonly ids: ReadonlySet<string> } | undefined

  constructor(index: SearchIndex, options: LiveSearchOptions) {
    super(options)
    this.#index = index
    this.#options = options
    index.listen(this)
  }

  get query(): TextQuery {
    return this.#options.query
  }

  changed(): void {
    this.signal()
  }

  look(id: string): void {
    if (this.#sent?.ids.has(id) !== false) this.signal()
  }

  review(principal: Principal): void {
    this.#options = { ...this.#options, principal }
    this.signal()
  }

  protected async nextUpdate(): Promise<Uint8Array | undefined> {
    const { names } = this.#options
    const answer = await readableMatches(this.#index, this.#options)
    const { items, total, isTotalExact } = answer
    const text = JSON.stringify(answer)
    if (text === this.#sent?.text) return undefined
    this.#sent = { text, ids: new Set(items.map(({ id }) => id)) }
    const rows = items.map(({ id, fields }) => [id, names.map((name) => fields[name] ?? null)] as const)
    const found = { total, isTotalExact, snippets: items.map(({ snippets }) => snippets) }
    return encodeListUpdate({ isWhole: true, rows, gone: [], found })
  }

  override release(): void {
    this.#index.listeners.delete(this)
    this.#options.release()
    super.release()
  }
}
