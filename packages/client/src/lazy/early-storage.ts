/** The storage used until the backend has loaded. It reads from IndexedDB and buffers edits in `localStorage`. */
import type { FieldSpecs } from '@joinery/core'
import { type ClientError, refuse } from '@joinery/http-client/common'
import { defaultIndexedDbLimits } from '@joinery/storage/indexeddb/limits'
import { readIndexedDb, type StoreReader } from '@joinery/storage/internal/indexeddb-reader'
import type { Store } from '@joinery/sync'
import { boundValue } from '@joinery/sync/internal/device'
import type { BrowserStorageOptions } from '../browser/browser-storage.ts'
import { localWriteAhead, updatesKey } from '../browser/local-write-ahead.ts'
import type { BackendStorage } from '../client/backend.ts'
import type { LiveClient } from '../client/live-client.ts'
import type { OpenStorage, Shelf, WriteAhead } from '../client/storage-provider.ts'
import type { StorageStatus } from '../client/types.ts'
import { EPOCH_NAME, nodeName } from '../local/records.ts'
import { storageError } from '../local/storage-error.ts'
import { statusOf } from '../local/storage-status.ts'
import { pageLocks, whenPutAside } from '../tabs/page-locks.ts'
import { TabLocks } from '../tabs/tab-locks.ts'
import { tabShelf } from '../tabs/tab-shelf.ts'
import { tabsPlatform } from '../tabs/tabs-platform.ts'
import type { EarlyCopy } from './early-copy.ts'
import { EarlyEdits } from './early-edits.ts'

const DURABLE = statusOf(true)
const FULL = statusOf(false)
/** The status if the backend failed to load. Edits stay in `localStorage`, which reaches the disk with a delay. */
const WITHOUT_BACKEND: StorageStatus = {
  durable: true,
  warning: 'This page did not load completely: recent edits may be lost if the browser crashes.',
}

export class EarlyStorage implements BackendStorage {
  readonly tabs: undefined
  readonly writeAhead: WriteAhead | undefined
  readonly edits: EarlyEdits | undefined
  readonly #place: BrowserStorageOptions
  readonly #client: LiveClient
  readonly #reads: Promise<void>[] = []
  /** The cross-tab locks. Set only while documents can be shown without the backend. */
  #locks: TabLocks | undefined
  /** Resolves `storage` with the backend's storage, or with undefined if `next` is omitted. */
  continueIn!: (next?: BackendStorage) => void
  readonly #next = new Promise<BackendStorage | undefined>((resolve) => {
    this.continueIn = resolve
  })
  error: ClientError | undefined
  /** Whether the device's user has been read from the storage. */
  hasRead = false
  isClosed = false

  constructor(place: BrowserStorageOptions, client: LiveClient) {
    this.#place = place
    this.#client = client
    const platform = tabsPlatform(place.platform)
    if (platform === undefined) return
    const own = pageLocks(platform.locks)
    whenPutAside(own.letGo)
    const locks = new TabLocks(place.name, own.locks)
    const writeAhead = localWriteAhead(place.name, (actor) => locks.isFree(`actor/${actor}`))
    if (writeAhead === undefined) return
    const edits = new EarlyEdits(writeAhead)
    void this.#next.then(() => edits.close())
    this.edits = edits
    this.writeAhead = { ...writeAhead, put: (...args) => edits.put(...args) }
    this.#locks = locks
  }

  get status(): StorageStatus {
    if (this.edits?.isComplete === false) return FULL
    return this.#client.backend.error === undefined ? DURABLE : WITHOUT_BACKEND
  }

  get storage(): Promise<OpenStorage | undefined> {
    return this.#next.then((next) => next?.storage)
  }

  async shelf(): Promise<Shelf> {
    return tabShelf(this.#place.name)
  }

  failed(error: unknown): void {
    this.error = error === undefined ? undefined : storageError(error)
    this.#client.touch(false)
  }

  async close(): Promise<void> {
    this.isClosed = true
    this.continueIn()
    if (this.status === FULL) refuse('CLIENT_STORAGE', 'edits that did not fit into localStorage are lost')
  }

  /** Loads the stored document into `copy`, if that is safe. */
  async show<S extends FieldSpecs>(copy: EarlyCopy<S>): Promise<void> {
    if (this.#locks === undefined) return
    const read = this.#read(copy, this.#locks).catch(() => {
      // Ignore read errors: the backend reads the document again and reports them.
    })
    this.#reads.push(read)
    await read
  }

  /** Stops new reads and waits for those in progress, which can still change the client's user or clock. */
  async stopReading(): Promise<void> {
    this.#locks = undefined
    await Promise.all(this.#reads)
  }

  async #read<S extends FieldSpecs>(copy: EarlyCopy<S>, locks: TabLocks): Promise<void> {
    const { name, platform, limits } = this.#place
    const { indexedDB } = { indexedDB: globalThis.indexedDB, ...platform }
    const { answerMsMax = defaultIndexedDbLimits.answerMsMax } = limits ?? {}
    if (indexedDB === undefined) return
    await readIndexedDb({ indexedDB, name, answerMsMax }, async (store) => {
      const epoch = await this.#resume(store)
      // Stored edits may depend on deferred updates, which only the backend can recover.
      if (localStorage.getItem(updatesKey(name, this.#client.context.scope, copy.id)) !== null) return
      // The cast is safe: the copy has no log writer, so it never writes to the store.
      if (epoch !== undefined) await copy.show({ store: store as Store, epoch }, locks)
    })
  }

  /** Returns the storage epoch, or undefined if the storage cannot be used until the backend has updated it. */
  async #resume(store: StoreReader): Promise<string | undefined> {
    const { context, user, clock } = this.#client
    const [node, epoch] = await Promise.all([store.value(nodeName(context.tenant)), boundValue(store, EPOCH_NAME)])
    if (node !== context.nodeId) return undefined
    const [users] = await Promise.all([user.read(store), clock.read(store)])
    if (!this.hasRead) user.turn.person ??= users?.last
    this.hasRead = true
    return user.turn.person === users?.last ? epoch : undefined
  }
}
