/** A list with `search`. It shows the server's results while it sends them, and otherwise those of the device. */
import { isSameJson, type JsonValue } from '@joinery/core'
import { fieldTypesOf } from '@joinery/core/internal'
import { type ListedValue, type ListUpdate, RemoteList } from '@joinery/sync'
import { warningsOfPaths } from '@joinery/sync/internal'
import { partsOf } from '../../client/parts.ts'
import { Watched } from '../../common/listeners.ts'
import { refusalOfKey } from '../../document/refused-key.ts'
import type { SearchStatus } from '../collection-types.ts'
import { type AnyList, deviceLists } from '../device-lists.ts'
import { isSameRow } from '../shown-fields.ts'
import type { DeviceSearch, SearchRequest } from './types.ts'

type State = Required<Pick<AnyList, 'items' | 'isLive' | 'refusal' | 'search'>>

const LIMIT_DEFAULT = 50

/** Each key that a person types starts a new search, which should not repeat a warning. */
const warned = new Set<string>()

/** Filled by `enableDeviceSearch`, so that other pages need not include the index. */
export const deviceSearch: { start: DeviceSearch } = {
  start() {
    throw new Error('the server cannot search now: call enableDeviceSearch() of joinery/client/search')
  },
}

export class SearchList implements AnyList {
  readonly loaded: Promise<void>
  #resolve = (): void => {}
  #state: State = { items: [], isLive: false, refusal: undefined, search: undefined }
  readonly #watched = new Watched(() => this.#state)
  readonly #request: SearchRequest
  /** Undefined if the server cannot read the documents. */
  readonly #remote: RemoteList<ListedValue> | undefined
  readonly #unwatch: () => void
  /** Defined while the device's results are shown. They are final unless the server's are expected. */
  #device: { readonly stop: () => void; readonly isFinal: boolean } | undefined

  constructor(request: SearchRequest) {
    const { client, prefix, source, text, schema } = request
    const { session } = source.context
    const searched = request.searched.length > 0 ? request.searched : Object.keys(schema.fields)
    const query = { ...request.query, limit: request.query.limit ?? LIMIT_DEFAULT, arrays: true }
    this.#request = { ...request, query, searched }
    for (const warning of warningsOfPaths([fieldTypesOf(schema)], prefix, searched)) {
      if (!warned.has(warning)) console.warn(`Joinery: ${warning}`)
      warned.add(warning)
    }
    this.loaded = new Promise((resolve) => {
      this.#resolve = resolve
    })
    if (!deviceLists.get(partsOf(client).documents)?.covers(prefix)) {
      this.#remote = new RemoteList<ListedValue>(
        { prefix, query: { ...query, search: { text, in: searched } } },
        { onUpdate: (update) => this.#take(update), onStatus: () => this.#choose() },
      )
      session.add(this.#remote)
    }
    this.#unwatch = client.onStatus(() => this.#choose())
    this.#choose()
  }

  get items(): State['items'] {
    return this.#state.items
  }

  get isLive(): boolean {
    return this.#state.isLive
  }

  get refusal(): string | undefined {
    return this.#state.refusal
  }

  get search(): State['search'] {
    return this.#state.search
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  close(): void {
    this.#unwatch()
    this.#leaveDevice()
    if (this.#remote) this.#request.source.context.session.unfollow(this.#remote)
    this.#request.kept?.keep([])
    this.#request.source.known.flush()
    this.#watched.clear()
  }

  #choose(): void {
    const remote = this.#remote
    const isOffline = remote?.state === 'connecting' && this.#request.source.context.session.welcome === undefined
    // A server that does not search refuses the list as `malformed`.
    const isFinal = remote === undefined || remote.refusal?.code === 'malformed'
    if (isFinal || isOffline) {
      if (this.#device?.isFinal !== isFinal) this.#leaveDevice()
      this.#device ??= { stop: this.#startDevice(isFinal), isFinal }
      const refusal = refusalOfKey(this.#request.source.context)
      if (refusal !== undefined) this.#show({ isLive: false, refusal }, true)
    } else if (remote.state !== 'connecting') {
      this.#leaveDevice()
      if (remote.refusal) this.#publish([], undefined)
      this.#show({ isLive: remote.state === 'live', refusal: remote.refusal?.message }, true)
    }
  }

  #startDevice(isFinal: boolean): () => void {
    try {
      return deviceSearch.start(this.#request, ({ items, status, isLive }) => {
        this.#publish(items, status)
        const refusal = refusalOfKey(this.#request.source.context)
        this.#show({ isLive, refusal }, status.isTotalExact && (this.#remote ? isFinal : isLive))
      })
    } catch (error) {
      const refusal = isFinal ? (this.#remote?.refusal ?? (error as Error)).message : undefined
      this.#show({ isLive: false, refusal }, isFinal)
      return () => {}
    }
  }

  #leaveDevice(): void {
    this.#device?.stop()
    this.#device = undefined
  }

  #take({ rows, found }: ListUpdate<ListedValue>): void {
    if (found === undefined) return
    const { snippets, ...counts } = found
    const { rowOf, known } = this.#request.source
    const items = rows.map(([id, values], i) => ({ id, fields: rowOf(values), snippets: snippets[i] ?? [] }))
    this.#leaveDevice()
    // The device searches the cached rows once it is offline. A row that has left the results may have been deleted.
    for (const { id, fields } of this.search?.scope === 'server' ? this.items : []) {
      if (isSameRow(known.get(id), fields)) known.set(id, this.#request.source.sent(id))
    }
    for (const { id, fields } of items) known.set(id, fields)
    this.#publish(items, { scope: 'server', ...counts })
  }

  /** Unchanged items keep their identity. */
  #publish(found: State['items'], status: SearchStatus | undefined): void {
    const known = new Map(this.items.map((item) => [item.id, item]))
    const items = found.map((item) => unlessSame(known.get(item.id), item))
    this.#request.kept?.keep(items.map(({ id }) => id))
    this.#show({ items: unlessSame(this.items, items), search: unlessSame(this.search, status) }, false)
  }

  #show(changes: Partial<State>, isLoaded: boolean): void {
    this.#state = { ...this.#state, ...changes }
    this.#watched.touch()
    if (isLoaded) this.#resolve()
  }
}

function unlessSame<T>(before: T | undefined, now: T): T {
  return before !== undefined && isSameJson(before as JsonValue, (now ?? null) as JsonValue) ? before : now
}
