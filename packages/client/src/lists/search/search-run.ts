/** Shows the server's results while it sends them, and otherwise those of the device. */
import { isSameJson, type JsonValue } from '@joinery/core'
import { type TextQuery, textQueryOf } from '@joinery/query/internal/text-search'
import { type ListedValue, type ListUpdate, RemoteList, readListQuery } from '@joinery/sync'
import { supports } from '@joinery/sync/internal'
import { partsOf } from '../../client/parts.ts'
import type { SearchStatus } from '../collection-types.ts'
import { deviceLists } from '../device-lists.ts'
import { shownRow } from '../shown-fields.ts'
import { DeviceIndex } from './device-index.ts'
import type { SearchRequest, SearchState, Show } from './types.ts'

const LIMIT_DEFAULT = 50

export class SearchRun {
  readonly #request: SearchRequest
  readonly #show: Show
  readonly #query: TextQuery
  /** Undefined if the server cannot read the documents. */
  readonly #remote: RemoteList<ListedValue> | undefined
  readonly #unwatch: () => void
  /** Defined while the device's results are shown. */
  #releaseDevice: (() => void) | undefined
  #items: SearchState['items'] = []
  #status: SearchStatus | undefined

  /** Throws if the query is invalid. */
  constructor(request: SearchRequest, show: Show) {
    const { client, prefix, source, text, schema } = request
    const { session } = source.context
    const searched = request.searched.length > 0 ? request.searched : Object.keys(schema.fields)
    const query = { limit: LIMIT_DEFAULT, ...request.query, arrays: true, search: { text, in: searched } }
    if (query.locale !== undefined) throw new Error('a search cannot be sorted by locale')
    readListQuery(JSON.stringify(query))
    this.#query = textQueryOf(text, query)
    this.#request = { ...request, searched }
    this.#show = show
    if (!deviceLists.get(partsOf(client).documents)?.covers(prefix)) {
      this.#remote = new RemoteList<ListedValue>(
        { prefix, query, isServed: () => supports(session.welcome, 'search') },
        { onUpdate: (update) => this.#take(update), onStatus: () => this.#choose() },
      )
      session.add(this.#remote)
    }
    this.#unwatch = client.onStatus(() => this.#choose())
    this.#choose()
  }

  close(): void {
    this.#unwatch()
    this.#leaveDevice()
    if (this.#remote) this.#request.source.context.session.unfollow(this.#remote)
    this.#request.kept?.keep([])
  }

  /** Whether the server is connected, but does not search. The query is known to be valid. */
  get #isUnserved(): boolean {
    const { welcome } = this.#request.source.context.session
    return (welcome !== undefined && !supports(welcome, 'search')) || this.#remote?.refusal?.code === 'malformed'
  }

  #choose(): void {
    const remote = this.#remote
    const isOffline = remote?.state === 'connecting' && this.#request.source.context.session.welcome === undefined
    if (remote === undefined || isOffline || this.#isUnserved) {
      this.#releaseDevice ??= DeviceIndex.hold(this.#request, (index) => this.#searchDevice(index))
      this.#searchDevice(DeviceIndex.of(this.#request))
    } else if (remote.state !== 'connecting') {
      this.#leaveDevice()
      if (remote.refusal) this.#publish([], undefined)
      this.#show({ isLive: remote.state === 'live', refusal: remote.refusal?.message }, true)
    }
  }

  #leaveDevice(): void {
    this.#releaseDevice?.()
    this.#releaseDevice = undefined
  }

  #take({ rows, found }: ListUpdate<ListedValue>): void {
    if (found === undefined) return
    const { snippets, ...counts } = found
    const names = Object.keys(this.#request.query.fields)
    const items = rows.map(([id, values], i) => ({ id, fields: shownRow(names, values), snippets: snippets[i] ?? [] }))
    this.#leaveDevice()
    this.#publish(items, { scope: 'server', ...counts })
  }

  #searchDevice({ text, isLoaded, isLive }: DeviceIndex): void {
    const { ids, total } = text.find(this.#query, this.#request.query.limit ?? LIMIT_DEFAULT)
    const items = ids.map((id) => ({ id, fields: text.fieldsOf(id) ?? {}, snippets: text.snippetsOf(id, this.#query) }))
    this.#publish(items, { scope: 'device', total, isTotalExact: isLoaded })
    this.#show({ isLive, refusal: undefined }, isLoaded && (this.#remote === undefined ? isLive : this.#isUnserved))
  }

  /** Unchanged items keep their identity. */
  #publish(found: SearchState['items'], status: SearchStatus | undefined): void {
    const known = new Map(this.#items.map((item) => [item.id, item]))
    const items = found.map((item) => unlessSame(known.get(item.id), item))
    this.#items = unlessSame(this.#items, items)
    this.#status = unlessSame(this.#status, status)
    this.#request.kept?.keep(items.map(({ id }) => id))
    this.#show({ items: this.#items, search: this.#status })
  }
}

function unlessSame<T>(before: T | undefined, now: T): T {
  return before !== undefined && isSameJson(before as JsonValue, (now ?? null) as JsonValue) ? before : now
}
