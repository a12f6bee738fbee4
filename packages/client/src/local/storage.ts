/**
 * Opens a client's storage, and reopens it if it is lost, as when the browser evicts it or the user clears site data.
 * Without storage, documents are kept in memory and the status reports that.
 */

import type { RandomBytes } from '@joinery/core/system'
import { ClientError, type Host } from '@joinery/http-client/common'
import type { Store } from '@joinery/sync'
import { randomName } from '../common/host.ts'
import type { LiveLimits } from '../common/limits.ts'
import { epochOf } from './epoch.ts'
import { CLOCK_NAME, NO_CONTACT, NODES_PREFIX, nodeName } from './records.ts'
import { storageWaitMs } from './retry.ts'
import { storageError, storeCode } from './storage-error.ts'
import type { OpenStorage, StorageProvider } from './storage-provider.ts'

/** Describes whether the local storage keeps edits. */
export interface StorageStatus {
  /** Whether stored edits outlive this page or process. */
  readonly durable: boolean
  /** A user-facing explanation of why edits may be lost when this page or process ends. */
  readonly warning: string | undefined
}

const statusOf = (durable: boolean): StorageStatus => ({
  durable,
  warning: durable ? undefined : 'Edits are kept in memory only: unsent edits are lost when this page or process ends.',
})

export interface StorageManagerOptions {
  readonly tenant: string
  readonly nodeId?: string
  readonly randomBytes?: RandomBytes | undefined
  readonly storage: Store | Promise<Store> | StorageProvider | undefined
  readonly host: Host
  readonly limits: LiveLimits
  /** Called after the store is opened, before any document is read. */
  readonly onOpen: (store: Store) => Promise<void>
  /** Called when a new storage becomes available. Resolves once all open documents are written to it. */
  readonly onMoved: (storage: OpenStorage) => Promise<unknown>
  readonly onStatus: () => void
}

export class StorageManager {
  readonly #options: StorageManagerOptions
  declare readonly provider: StorageProvider | undefined
  /** Resolves to the open storage, or to undefined if there is none. Rejects with a `ClientError`. */
  declare opened: Promise<OpenStorage | undefined>
  /** The device's id. Unless the application has chosen it, the storage may replace it until `named` resolves. */
  declare nodeId: string
  readonly named: Promise<unknown> | undefined
  readonly #claimed = Promise.withResolvers<void>()
  #moving = false
  #isDurable = true
  #failures = 0
  #closed = false
  #cancelRetry: (() => void) | undefined
  /** The last read or write error, cleared when the storage works again. */
  error: ClientError | undefined
  declare status: StorageStatus

  constructor(options: StorageManagerOptions) {
    this.#options = options
    this.provider = providerOf(options.storage)
    this.status = statusOf(this.provider !== undefined)
    this.nodeId = options.nodeId ?? this.provider?.deviceId?.read() ?? randomName(options.randomBytes)
    this.opened = this.#begin()
    const begun = this.opened.catch(() => {
      // Ignore open errors here: the status reports them, as does each document that tries to load.
    })
    if (options.nodeId === undefined && this.provider)
      this.named = Promise.race([this.#claimed.promise, begun]).then(() => this.provider?.deviceId?.keep(this.nodeId))
  }

  failed(error: unknown): void {
    this.error = error === undefined ? undefined : storageError(error)
    this.#options.onStatus()
    if (storeCode(error) === 'STORE_GONE') void this.#move()
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#cancelRetry?.()
    const storage = await this.opened.catch(() => {
      // Ignore open errors: the status already reports them.
      return undefined
    })
    if (!storage) await this.provider?.close?.()
    else await storage.store.close()
    this.provider?.tabs?.close?.()
  }

  async #begin(): Promise<OpenStorage | undefined> {
    try {
      const storage = await this.#open(this.#options.nodeId === undefined).catch((error: unknown) => {
        if (storeCode(error) !== 'STORE_FULL') throw error
        this.error = storageError(error)
        return undefined
      })
      if (!storage && this.provider) {
        this.status = statusOf(false)
        this.#tryLater()
      }
      return storage
    } catch (error) {
      this.error = storageError(error)
      this.status = { durable: false, warning: this.error.message }
      throw this.error
    } finally {
      // Defer, because no listeners exist while the client is being constructed.
      void Promise.resolve().then(this.#options.onStatus)
    }
  }

  /** @param takesId whether the device takes the id that the store has. */
  async #open(takesId = false): Promise<OpenStorage | undefined> {
    const { onOpen, tenant, randomBytes } = this.#options
    const opened = await this.provider?.open()
    const store = opened?.standIn?.() ?? opened
    this.#isDurable = store === opened
    if (!store) return undefined
    try {
      const release = await this.provider?.tabs?.lock?.('claim')
      const claim = async () => {
        const owner = await ownerOf(store, tenant, this.nodeId)
        if (owner === this.nodeId || takesId) return { owner, epoch: await epochOf(store, randomBytes) }
        throw new ClientError('CLIENT_STORAGE_FOREIGN', `the storage belongs to node "${owner}"`, { cause: owner })
      }
      const { owner, epoch } = await claim().finally(release)
      this.nodeId = owner
      // `onOpen` may wait for a connection, which waits for the id.
      this.#claimed.resolve()
      await onOpen(store)
      // Handle the loss of the store even while idle, because previously written data is no longer durable.
      void store.lost?.then((error) => this.#closed || this.failed(error))
      return { store, epoch }
    } catch (error) {
      // Close the store, or it stays locked until this process ends.
      if (!this.provider?.close)
        await store.close().catch(() => {
          // Ignore close errors, so that the original error is rethrown below.
        })
      throw error
    }
  }

  /** Opens a new storage and writes all open documents to it from memory. */
  async #move(): Promise<void> {
    if (this.#moving || this.#closed) return
    this.#moving = true
    try {
      const storage = await this.#open()
      if (this.#closed) return await storage?.store.close()
      if (!storage) return this.#tryLater()
      this.#failures = 0
      this.opened = Promise.resolve(storage)
      this.error = undefined
      const isWritten = (): void => {
        this.status = statusOf(this.#isDurable)
        this.#options.onStatus()
      }
      this.#options.onMoved(storage).then(isWritten, () => {
        // Ignore write errors: each document reports its own and keeps retrying.
      })
    } catch (error) {
      this.error = storageError(error)
      this.#options.onStatus()
      this.#tryLater()
    } finally {
      this.#moving = false
    }
  }

  #tryLater(): void {
    const { host, limits } = this.#options
    if (this.#closed) return
    this.#cancelRetry = host.setTimer(storageWaitMs(limits, this.#failures), () => void this.#move())
    this.#failures += 1
  }
}

/** Wraps a store opened by the application. It cannot be reopened, and is left open if the client rejects it. */
function providerOf(storage: StorageManagerOptions['storage']): StorageProvider | undefined {
  if (!storage || 'open' in storage) return storage
  return { open: async () => storage, close: async () => {} }
}

/** Returns the node whose edits a store has for this tenant. A store without one becomes that of `nodeId`. */
async function ownerOf(store: Store, tenant: string, nodeId: string): Promise<string> {
  const owner = await store.value(nodeName(tenant))
  if (owner !== undefined) return owner
  const isNew = (await store.values(NODES_PREFIX)).length === 0 && (await store.value(CLOCK_NAME)) === undefined
  if (isNew) await store.setValue(CLOCK_NAME, NO_CONTACT)
  await store.setValue(nodeName(tenant), nodeId)
  return nodeId
}
