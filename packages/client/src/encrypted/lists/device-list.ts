/** A live list that is filtered, sorted and limited on the device. */
import type { LiveQuery } from '@joinery/query'
import { Watched } from '../../common/listeners.ts'
import type { AnyList, ListRequest } from '../../lists/device-lists.ts'
import { isSameRow, type Shown } from '../../lists/shown-fields.ts'
import type { RowSource } from './row-source.ts'
import type { ListEncryption } from './types.ts'

interface DeviceListOptions extends ListRequest {
  readonly encryption: ListEncryption
  /** Whether the prefix may also cover plain documents. */
  readonly hasPlain: boolean
  /** Returns the rows of the person who is signed in. */
  readonly source: () => RowSource
}

type State = Pick<AnyList, 'items' | 'isLive' | 'refusal'>
type Item = State['items'][number]

export class DeviceList implements AnyList {
  readonly loaded: Promise<void>
  readonly #options: DeviceListOptions
  readonly #query: LiveQuery<Shown>
  readonly #unreadable = new Map<string, Item>()
  readonly #extended = new WeakMap<Item, Item>()
  readonly #plain: AnyList | undefined
  readonly #watched: Watched<State>
  #source: RowSource
  #stops: (() => void)[] = []
  #items: State['items'] = []

  /** Throws `CLIENT_ARGUMENT` for an invalid query. */
  constructor(options: DeviceListOptions) {
    const { query, kept } = options
    this.#options = options
    this.#query = options.queryOf(query)
    this.#source = options.source()
    this.#plain = options.hasPlain ? options.askServer({ fields: query.fields }) : undefined
    this.#plain?.subscribe(() => this.#showPlain())
    this.#watched = new Watched(() => this.#read())
    this.loaded = new Promise((resolve) => {
      const check = () => (this.isLive || this.refusal !== undefined) && resolve()
      this.#watched.listen(check)
      check()
    })
    if (kept) this.#watched.listen(() => kept.keep(this.items.map(({ id }) => id)))
    this.#attach()
  }

  get items(): State['items'] {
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
    this.#detach()
    this.#plain?.close()
    this.#watched.clear()
    this.#options.kept?.keep([])
  }

  #attach(): void {
    const { encryption } = this.#options
    const source = this.#options.source()
    this.#detach()
    this.#source = source
    this.#stops = [
      source.hold(),
      source.changed.add(() => this.#watched.touch()),
      source.cache.changed.add((id) => this.#showEncrypted(id)),
      encryption.changed.add(() => (source.keyring === encryption.keyring ? this.#watched.touch() : this.#attach())),
    ]
    for (const id of [...this.#query.ids(), ...this.#unreadable.keys(), ...source.cache.rows.keys()])
      this.#showEncrypted(id)
    this.#showPlain()
  }

  #detach(): void {
    for (const stop of this.#stops.splice(0)) stop()
  }

  #showEncrypted(id: string): void {
    const { state = 'ready', fields } = this.#source.cache.rows.get(id) ?? {}
    if (state === 'ready') this.#unreadable.delete(id)
    else if (this.#unreadable.get(id)?.unreadable !== state)
      this.#unreadable.set(id, { id, fields: {}, unreadable: state })
    this.#show(id, fields)
    this.#watched.touch()
  }

  /** Ignores the values that the server claims for encrypted documents. */
  #showPlain(): void {
    const rows = new Map(this.#plain?.items.map(({ id, fields }) => [id, fields]))
    for (const id of new Set([...this.#query.ids(), ...rows.keys()])) {
      if (!this.#options.encryption.isEncrypted(id)) this.#show(id, rows.get(id))
    }
    this.#watched.touch()
  }

  #show(id: string, row: Shown | undefined): void {
    if (row === undefined) this.#query.delete(id)
    else if (!isSameRow(row, this.#query.get(id))) this.#query.set(id, row)
  }

  /** An item keeps its identity while neither its fields nor the waiting people change. */
  #withWaiting(item: Item): Item {
    const waiting = this.#source.cache.rows.get(item.id)?.waiting
    if (waiting === undefined) return item
    const known = this.#extended.get(item)
    const extended = known && `${known.waiting}` === `${waiting}` ? known : { ...item, waiting }
    this.#extended.set(item, extended)
    return extended
  }

  #read(): State {
    const { isLive, isConnected, refusal = this.#plain?.refusal } = this.#source
    // A document that is about to be read would only flicker.
    const isReading = isConnected && refusal === undefined
    const others = [...this.#unreadable.values()].filter(({ unreadable }) => unreadable !== 'loading' || !isReading)
    const readable = this.#query.items.map((item) => this.#withWaiting(item))
    const items = [...readable, ...others].slice(0, this.#options.query.limit)
    if (items.length !== this.#items.length || items.some((item, i) => item !== this.#items[i])) this.#items = items
    return { items: this.#items, isLive: isLive && this.#plain?.isLive !== false, refusal }
  }
}
