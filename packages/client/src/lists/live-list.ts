/** A live list: the server's rows, or the cached rows when offline, with local edits applied on top. */

import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { LiveQuery, QueryError, type Where } from '@joinery/query'
import { type ListedValue, type ListQuery, type ListUpdate, RemoteList } from '@joinery/sync'
import type { Client } from '../client/types.ts'
import { Watched } from '../common/listeners.ts'
import { refusalOfKey } from '../document/refused-key.ts'
import { storeCode } from '../local/storage-error.ts'
import type { DocumentList, ListField, ListItem } from './collection-types.ts'
import type { KeptDocuments } from './kept-documents.ts'
import type { ListSource, OpenList } from './list-source.ts'
import { isSameRow, type Shown } from './shown-fields.ts'

interface State<S extends FieldSpecs, K extends ListField<S>> {
  readonly items: readonly ListItem<S, K>[]
  readonly isLive: boolean
  readonly refusal: string | undefined
}

/** A row or deletion that the server has acknowledged but not yet included in an update to this list. */
interface Expected {
  readonly row: Shown | undefined
  readonly cancel: () => void
}

/** How long to wait for an expected row. It never arrives if its document is beyond `limit` or was deleted. */
const EXPECTED_MS = 1_000

export class LiveList<S extends FieldSpecs, K extends ListField<S>> implements DocumentList<S, K> {
  readonly loaded: Promise<void>
  readonly #source: ListSource
  readonly #asked: ListQuery
  readonly #watched: Watched<State<S, K>>
  readonly #kept: KeptDocuments | undefined
  readonly #query: LiveQuery<Shown>
  readonly #expected = new Map<string, Expected>()
  readonly #open: OpenList = {
    sent: (id) => (this.#expected.has(id) ? this.#expected.get(id)?.row : this.#rows?.get(id)),
    show: (id) => this.#show(id),
    expect: (id, row) => this.#expect(id, row),
  }
  readonly #unwatch: () => void
  readonly #remote: RemoteList<ListedValue>
  #items: State<S, K>['items'] = []
  /** Rows that the server has sent over the current connection. Undefined until the first update. */
  #rows: Map<string, Shown> | undefined
  #load!: () => void

  /** Throws `CLIENT_ARGUMENT` for an invalid query. */
  constructor(client: Pick<Client, 'onStatus'>, source: ListSource, asked: ListQuery, kept?: KeptDocuments) {
    this.#source = source
    this.#asked = asked
    this.#kept = kept
    this.#query = queryOf(asked)
    this.loaded = new Promise((resolve) => {
      this.#load = resolve
    })
    // The server needs the locale only if there is a limit, because the sort order then decides which rows it sends.
    const { locale, limit, ...unlimited } = asked
    const query = limit === undefined ? unlimited : asked
    this.#remote = new RemoteList<ListedValue>(
      { prefix: source.prefix, query: { ...query, arrays: true } },
      { onUpdate: (update) => this.#take(update), onStatus: () => this.#touch() },
    )
    this.#watched = new Watched(() => this.#read())
    if (kept !== undefined) this.#watched.listen(() => kept.keep(this.items.map(({ id }) => id)))
    source.lists.add(this.#open)
    this.#showAll()
    void source.known.ready.then(() => this.#rows === undefined && this.#showAll())
    // Even if the client seems to be online, since the list may never be answered.
    this.#showFetched()
    source.context.session.add(this.#remote)
    this.#unwatch = client.onStatus(() => this.#publish())
    this.#publish()
  }

  get items(): readonly ListItem<S, K>[] {
    return this.#watched.value.items
  }

  get isLive(): boolean {
    return this.#watched.value.isLive
  }

  get refusal(): string | undefined {
    return this.#watched.value.refusal
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  close(): void {
    this.#unwatch()
    this.#source.lists.delete(this.#open)
    this.#remember()
    this.#source.context.session.unfollow(this.#remote)
    for (const id of this.#expected.keys()) this.#settle(id)
    this.#watched.clear()
    this.#kept?.keep([])
  }

  #read(): State<S, K> {
    const { state, refusal } = this.#remote
    const items = this.#query.items as unknown as State<S, K>['items']
    const isSame = items.length === this.#items.length && items.every((item, i) => item === this.#items[i])
    if (!isSame) this.#items = items
    return {
      items: this.#items,
      isLive: state === 'live',
      refusal: refusal?.message ?? refusalOfKey(this.#source.context),
    }
  }

  #touch(): void {
    const { state } = this.#remote
    if (state !== 'live' && this.#rows !== undefined) {
      this.#remember()
      // Defer, so that other lists that lost the connection can cache their rows first.
      void Promise.resolve().then(() => this.#showAll())
      this.#showFetched()
    }
    this.#publish()
  }

  #publish(): void {
    // Notify listeners before `loaded` resolves.
    this.#watched.touch()
    if (this.#remote.state !== 'connecting' || refusalOfKey(this.#source.context) !== undefined) this.#load()
  }

  #showFetched(): void {
    this.#source.known
      .addFetched()
      .then(() => this.#rows === undefined && this.#showAll())
      .catch((error) => {
        if (storeCode(error) !== 'STORE_CLOSED')
          console.warn('Joinery: cannot read the prefetched rows of a list', error)
      })
  }

  /** Recomputes all rows. Unchanged items keep their identity. */
  #showAll(): void {
    const { known, own, lists } = this.#source
    if (!lists.has(this.#open)) return
    for (const id of [...this.#query.ids()]) this.#show(id)
    for (const [id] of this.#rows ?? known.entries()) this.#show(id)
    for (const id of own.ids()) this.#show(id)
  }

  /** Recomputes one document's row, or removes it. */
  #show(id: string): void {
    const { known, own } = this.#source
    const sent = this.#open.sent(id)
    const last = known.get(id)
    const row = own.apply(id, sent, last) ?? (this.#rows === undefined ? last : sent)
    if (row === undefined) this.#query.delete(id)
    else if (!isSameRow(row, this.#query.get(id))) this.#query.set(id, row)
    this.#watched.touch()
  }

  /** Shows a row until the server's list catches up, so that an edit does not flicker when it is stored. */
  #expect(id: string, row: Shown | undefined): void {
    this.#settle(id)
    if (this.#rows === undefined || !isSameRow(row, this.#rows.get(id))) {
      const cancel = this.#source.context.host.setTimer(EXPECTED_MS, () => {
        this.#settle(id)
        this.#show(id)
      })
      this.#expected.set(id, { row, cancel })
    }
    this.#show(id)
  }

  #settle(id: string): void {
    this.#expected.get(id)?.cancel()
    this.#expected.delete(id)
  }

  #take({ isWhole, rows, gone }: ListUpdate<ListedValue>): void {
    const { known, rowOf } = this.#source
    if (isWhole || this.#rows === undefined) this.#rows = new Map()
    for (const [id, values] of rows) {
      const row = rowOf(values)
      this.#settle(id)
      this.#rows.set(id, row)
      known.set(id, row)
    }
    for (const id of gone) {
      const before = this.#rows.get(id)
      this.#settle(id)
      this.#rows.delete(id)
      // The document may still exist outside this list, so keep a newer cached row or use another list's row.
      if (isSameRow(known.get(id), before)) known.set(id, this.#source.sent(id))
    }
    if (isWhole) {
      this.#forgetOthers()
      this.#showAll()
    } else for (const id of [...rows.map(([id]) => id), ...gone]) this.#show(id)
  }

  /** Caches the rows when the server stops updating this list. The cache serves the list from then on. */
  #remember(): void {
    if (this.#rows === undefined) return
    const { known } = this.#source
    for (const [id, row] of this.#rows) if (!this.#expected.has(id) && !known.get(id)) known.set(id, row)
    this.#forgetOthers()
    this.#rows = undefined
    known.flush()
  }

  /** Drops cached rows that match the query but that the server omitted: they are deleted, forbidden or stale. */
  #forgetOthers(): void {
    const { known } = this.#source
    const { limit = Infinity, ...unlimited } = this.#asked
    const all = queryOf(unlimited)
    for (const [id, row] of [...known.entries(), ...(this.#rows ?? [])]) all.set(id, row)
    let left = limit
    for (const { id } of all.items) {
      if (left === 0) return
      if (this.#rows?.has(id)) left -= 1
      else if (!this.#expected.has(id)) known.set(id, undefined)
    }
  }
}

export function queryOf({ where, sort, locale, limit }: ListQuery): LiveQuery<Shown> {
  try {
    return new LiveQuery<Shown>({ where: where as Where<Shown>, sort, locale, limit })
  } catch (error) {
    if (error instanceof QueryError) refuse('CLIENT_ARGUMENT', error.message)
    throw error
  }
}
