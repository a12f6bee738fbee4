/** Keeps one person's rows of a collection up to date. The server is asked only for ids and revisions. */
import type { FieldSpecs } from '@joinery/core'
import type { ListUpdate, RemoteList } from '@joinery/sync'
import { Listeners } from '../../common/listeners.ts'
import type { Document, Documents } from '../../document/documents.ts'
import type { ListRequest } from '../../lists/device-lists.ts'
import { REVISION } from '../content/carrier.ts'
import type { Bridge } from '../document/bridge.ts'
import type { Keyring } from '../identity/keyring.ts'
import { pendingSharesOf } from '../keys/pending-shares.ts'
import { isOffline } from '../request-failures.ts'
import { until } from '../waiting.ts'
import type { BackgroundReader } from './background-reader.ts'
import { type Row, RowCache } from './row-cache.ts'
import type { ReplicaOf } from './types.ts'

interface RowSourceOptions extends Pick<ListRequest, 'prefix' | 'query' | 'open' | 'RemoteList' | 'shownDocument'> {
  readonly name: string
  readonly documents: Documents
  readonly reader: BackgroundReader
  readonly replicaOf: ReplicaOf
  readonly isEncrypted: (id: string) => boolean
  /** Called, outside the handling of a frame, with the readable documents that the server no longer lists. */
  readonly onVanished: (ids: readonly string[]) => void
}

const revisionOf = ({ carrier }: Bridge<FieldSpecs>): number => Number(carrier.doc.root[REVISION].toJSON())

export class RowSource {
  readonly keyring: Keyring
  readonly cache: RowCache
  /** Emitted when `isLive` or `refusal` may have changed. */
  readonly changed: Listeners<[]> = new Listeners()
  readonly #options: RowSourceOptions
  /** The documents that have to be read, in order. */
  readonly #due = new Set<string>()
  readonly #reading = new Set<string>()
  /** The documents that were read a moment ago, and must wait. */
  readonly #recent = new Set<string>()
  /** The documents that were due when the connection began. */
  #initial = new Set<string>()
  readonly #failures = new Map<string, string>()
  #remote: RemoteList | undefined
  #cancelPause: (() => void) | undefined
  #lists = 0
  #isLoaded = false

  constructor(options: RowSourceOptions, keyring: Keyring) {
    this.#options = options
    this.keyring = keyring
    this.cache = new RowCache(keyring, options.name)
    void this.#run()
  }

  get isConnected(): boolean {
    return this.#remote?.state === 'live'
  }

  get isLive(): boolean {
    return this.isConnected && this.#initial.size === 0
  }

  get refusal(): string | undefined {
    const { state, error } = this.keyring
    if (state === 'loading' && error && !isOffline(error)) return error.message
    return this.#remote?.refusal?.message ?? this.#failures.values().next().value
  }

  /** Follows the server until the returned function is called. */
  hold(): () => void {
    this.#lists += 1
    this.#follow()
    return () => {
      this.#lists -= 1
      this.#follow()
    }
  }

  async #run(): Promise<void> {
    const { keyring } = this
    const { documents } = this.#options
    await until(keyring.changed, () => keyring.state !== 'loading' || keyring.isClosed)
    await this.cache.load()
    this.#isLoaded = true
    const stops = [
      keyring.checked.add(() => this.#readAgain(({ hasPendingShares }) => hasPendingShares === true)),
      documents.begun.add((document) => this.#watch(document)),
      documents.ended.add((document, isWaiting) => {
        this.#look(document)
        if (!isWaiting) this.#dropUnsent(document.id)
      }),
      documents.removed.add((id, isDeleted) => (isDeleted ? this.#remove(id) : this.#dropUnsent(id))),
    ]
    for (const document of documents.living) this.#watch(document)
    this.#follow()
    while (!keyring.isClosed) {
      // A new key or contact may make documents readable. A new key must also replace the old one in their logs.
      const [{ length }, key] = [keyring.listing.list, keyring.keys.at(-1)?.sign]
      await until(keyring.changed, () => keyring.listing.list.length !== length || keyring.isClosed)
      this.#readAgain(({ state }) => state !== 'ready' || key !== keyring.keys.at(-1)?.sign)
    }
    for (const stop of stops) stop()
    this.#cancelPause?.()
    this.#follow()
  }

  #readAgain(isDue: (row: Row) => boolean): void {
    for (const [id, row] of this.cache.rows) if (isDue(row)) this.#due.add(id)
    this.#readDue()
  }

  #follow(): void {
    const { session } = this.keyring.options.context
    if (this.#lists === 0 || this.keyring.isClosed) {
      if (this.#remote) session.unfollow(this.#remote)
      this.#remote = undefined
      this.cache.flush()
    } else if (this.#isLoaded && this.#remote === undefined) {
      const query = { fields: { [REVISION]: 0 } }
      this.#remote = new this.#options.RemoteList(
        { prefix: this.#options.prefix, query },
        { onUpdate: (update) => this.#take(update), onStatus: () => this.#readSoon() },
      )
      session.add(this.#remote)
    }
  }

  #covers(id: string): boolean {
    return id.startsWith(this.#options.prefix) && this.#options.isEncrypted(id)
  }

  #take({ isWhole, rows, gone }: ListUpdate): void {
    const sent = new Map(rows.filter(([id]) => this.#covers(id)))
    for (const id of gone) this.#remove(id)
    const vanished: string[] = []
    for (const [id, { isUnsent, listed }] of isWhole ? this.cache.rows : []) {
      if (sent.has(id) || (listed === undefined && isUnsent)) continue
      const wasRead = this.cache.rows.get(id)?.state === 'ready' && this.#covers(id)
      this.#remove(id)
      if (wasRead) vanished.push(id)
    }
    if (vanished.length > 0) void Promise.resolve(vanished).then(this.#options.onVanished)
    for (const [id, [revision]] of sent) {
      const row = this.cache.rows.get(id)
      if (row?.state !== 'ready' || row.read !== revision || row.isUnsent) this.#due.add(id)
      this.cache.update(id, { listed: Number(revision) })
    }
    if (isWhole) this.#initial = new Set(this.#due)
    this.#readSoon()
  }

  #remove(id: string): void {
    for (const ids of [this.#due, this.#initial, this.#failures]) ids.delete(id)
    this.cache.update(id, undefined)
  }

  /** Stops showing edits that will never be sent. */
  #dropUnsent(id: string): void {
    const row = this.cache.rows.get(id)
    // The edits of a conflict wait for the person, who must find the document.
    if (!row?.isUnsent || row.state === 'conflict') return
    if (row.listed === undefined) this.#remove(id)
    else this.cache.update(id, { state: 'loading', fields: undefined, read: undefined, isUnsent: false })
    this.#due.add(id)
    this.#readSoon()
  }

  /** Defers reading, because the session may be in the middle of handling a frame. */
  #readSoon(): void {
    void Promise.resolve().then(() => this.#readDue())
  }

  #readDue(): void {
    const { context, limits } = this.keyring.options
    this.changed.emit()
    if (!this.isConnected || this.keyring.isClosed || context.turn.isOver) return
    for (const id of this.#due) {
      if (this.#reading.size >= limits.listReadsMax) break
      if (!this.#reading.has(id) && !this.#recent.has(id)) void this.#read(id)
    }
    if (this.#recent.size === 0) return
    this.#cancelPause ??= context.host.setTimer(limits.listRefreshMsMin, () => {
      this.#cancelPause = undefined
      this.#recent.clear()
      this.#readDue()
    })
  }

  /** A document that fails is tried again when it changes, and on the next connection. */
  async #read(id: string): Promise<void> {
    this.#due.delete(id)
    this.#reading.add(id)
    try {
      if (await this.#refresh(id)) this.#initial.delete(id)
      else this.#due.add(id)
      this.#failures.delete(id)
    } catch (error) {
      if (this.cache.rows.has(id)) this.#failures.set(id, `cannot read "${id}": ${(error as Error).message}`)
      this.#initial.delete(id)
    }
    this.#reading.delete(id)
    this.#recent.add(id)
    this.#readDue()
  }

  /** Returns false if the document has to be read again. */
  async #refresh(id: string): Promise<boolean> {
    const listed = this.cache.rows.get(id)?.listed
    if (listed === undefined) return true
    if (this.keyring.keys.length === 0) {
      this.cache.update(id, { state: 'locked', fields: undefined })
      return true
    }
    let isCurrent = false
    const review = await this.#options.reader.read(id, this.#options.open, async (bridge) => {
      const { isLive } = bridge.carrier
      isCurrent = bridge.keyring === this.keyring && (!isLive || revisionOf(bridge) >= listed)
      await bridge.read()
      if (!isCurrent || !this.cache.rows.has(id)) return
      this.cache.update(id, { ...this.#rowOf(bridge), read: isLive ? listed : undefined })
    })
    const waiting = review?.waiting.flatMap(({ who, needs }) => (needs === 'confirmation' ? who : []))
    if (waiting && this.cache.rows.has(id)) this.cache.update(id, { waiting: waiting.length > 0 ? waiting : undefined })
    return isCurrent
  }

  #watch(document: Document): void {
    if (!this.#covers(document.id)) return
    const look = (): void => this.#look(document)
    document.subscribe(look)
    document.onStatus(look)
    look()
  }

  /** Updates a row from its open document, unless that is an older copy. */
  #look({ id, facade, isReady }: Document): void {
    if (!isReady || !this.#covers(id)) return
    const { bridge, unsaved } = this.#options.replicaOf(facade)
    if (bridge.keyring !== this.keyring) return
    const row = this.cache.rows.get(id)
    const isRefused = bridge.carrier.refusal !== undefined
    const isUnsent = unsaved > 0 && !isRefused
    if (row?.listed === undefined && !isUnsent && (!row || isRefused || revisionOf(bridge) === 0)) this.#remove(id)
    else if (isUnsent || row?.isUnsent || (!bridge.plaintext.isBlank && revisionOf(bridge) >= (row?.read ?? 0))) {
      this.cache.update(id, { ...this.#rowOf(bridge), isUnsent })
    }
  }

  #rowOf({ state, plaintext, membership }: Bridge<FieldSpecs>): Row {
    const { query, shownDocument } = this.#options
    // The application may have the document open with a schema that lacks these fields.
    const find = (name: string) => plaintext.doc.find([name])
    const hasPendingShares = !!membership && pendingSharesOf(membership).some(({ by }) => by === membership.self?.id)
    return { state, hasPendingShares, fields: state === 'ready' ? shownDocument(query.fields, find) : undefined }
  }
}
