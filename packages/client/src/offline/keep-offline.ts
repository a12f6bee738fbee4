/** Attaches prefetching to a client from outside, so that the client itself has no code for it. */
import { refuse } from '@joinery/http-client/common'
import { facadeOf, unproxied } from '@joinery/http-client/internal'
import { type ClientParts, partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import { type ClientContext, ofPresentPerson } from '../document/context.ts'
import { storageError } from '../local/storage-error.ts'
import { availabilityOf } from './availability.ts'
import { Catalog } from './catalog.ts'
import { Fetcher } from './fetcher.ts'
import { watchOpenings } from './openings.ts'
import { PinnedFiles } from './pinned-files.ts'
import { closedError, Scheduler } from './scheduler.ts'
import { collectionOf, requireCollection, type Settings, settingsOf } from './settings.ts'
import { requireStorage } from './stored-copy.ts'
import type { Availability, Offline, OfflineOptions, OfflineStatus } from './types.ts'

const MEMBERS = ['availability', 'pin', 'unpin', 'refresh', 'status', 'subscribe', 'close'] as const

const attached = new WeakMap<ClientParts, Offline>()
const running = new WeakSet<ClientParts>()

/**
 * Keeps a client's stored documents up to date, and fills the rest of `bytesMax` with those that the user is likely to
 * open. Call it once per client, after `openEncryption` if you use that. Throws `CLIENT_ARGUMENT`.
 */
export function keepOffline(client: Client, options: OfflineOptions): Offline
/** Returns the result of the earlier call for this client. */
export function keepOffline(client: Client): Offline
export function keepOffline(client: Client, options?: OfflineOptions): Offline {
  const parts = partsOf(client)
  const known = attached.get(parts)
  if (options === undefined) return known ?? refuse('CLIENT_ARGUMENT', 'pass `collections` and `bytesMax`')
  if (running.has(parts))
    refuse('CLIENT_ARGUMENT', 'keepOffline() is already running for this client: await its close() first')
  const offline = facadeOf(new ClientOffline(unproxied(client), settingsOf(options)), MEMBERS)
  attached.set(parts, offline)
  running.add(parts)
  return offline
}

class ClientOffline implements Offline {
  readonly #client: Client
  readonly #parts: ClientParts
  readonly #settings: Settings
  readonly #scheduler: Scheduler
  readonly #stops: readonly (() => void)[]
  readonly #detach: () => void
  #closed: Promise<void> | undefined

  constructor(client: Client, settings: Settings) {
    this.#client = client
    this.#parts = partsOf(client)
    this.#settings = settings
    const { context, documents } = this.#parts
    const fetcher = new Fetcher(this.#parts, settings.limits)
    this.#scheduler = new Scheduler({ client, context, settings, fetcher })
    this.#stops = [
      client.onStatus(() => this.#scheduler.touch()),
      documents.begun.add(() => fetcher.pause()),
      documents.removed.add((id) => this.#inBackground(id, (catalog) => this.#restorePin(catalog, id))),
      watchOpenings(this.#parts, settings.limits.openMsMin, (id) =>
        this.#inBackground(id, (catalog) => catalog.addOpening({ id, atMs: context.host.nowMs() })),
      ),
    ]
    this.#detach = this.#parts.attach({ close: () => this.close() })
    if (documents.living.size > 0) fetcher.pause()
    this.#scheduler.touch()
  }

  get status(): OfflineStatus {
    return this.#scheduler.status.value
  }

  subscribe(listener: () => void): () => void {
    return this.#scheduler.status.listen(listener)
  }

  async availability(id: string): Promise<Availability> {
    if (typeof id !== 'string') refuse('CLIENT_ARGUMENT', 'expected a document id')
    return this.#withCatalog((catalog, context) =>
      availabilityOf(id, { ...this.#parts, context }, catalog, this.#settings, new PinnedFiles(this.#client, context)),
    )
  }

  pin(id: string): Promise<void> {
    return this.#setPinned(id, true)
  }

  unpin(id: string): Promise<void> {
    return this.#setPinned(id, false)
  }

  refresh(): Promise<void> {
    return new Promise((resolve, reject) => this.#scheduler.request((error) => (error ? reject(error) : resolve())))
  }

  close(): Promise<void> {
    for (const stop of this.#stops) stop()
    this.#closed ??= this.#scheduler.close().then(() => {
      running.delete(this.#parts)
      this.#detach()
    })
    return this.#closed
  }

  async #setPinned(id: string, isPinned: boolean): Promise<void> {
    requireCollection(this.#settings, id)
    await this.#withCatalog((catalog) => catalog.setPinned(id, isPinned))
    this.#scheduler.request()
  }

  /** Fetches a pin again at once if the client has removed it as idle, as it does after months without use. */
  async #restorePin(catalog: Catalog, id: string): Promise<void> {
    if ([...this.#settings.pinned, ...(await catalog.pins())].includes(id)) this.#scheduler.request()
  }

  #inBackground(id: string, task: (catalog: Catalog) => Promise<void>): void {
    if (!collectionOf(this.#settings, id)) return
    this.#withCatalog(task).catch((error: Error) => this.#scheduler.report({ error }))
  }

  /** Runs a task for the user who is signed in at the call. */
  async #withCatalog<T>(task: (catalog: Catalog, context: ClientContext) => Promise<T>): Promise<T> {
    if (this.#closed) throw closedError()
    const context = ofPresentPerson(this.#parts.context)
    try {
      const { store } = await requireStorage(context)
      return await task(new Catalog(store, context.scope), context)
    } catch (error) {
      throw storageError(error)
    }
  }
}
