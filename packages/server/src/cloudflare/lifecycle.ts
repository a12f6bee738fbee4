/** Starts a tenant's server on demand, and stops it when it is idle so that the object can hibernate. */

import { shownFailure } from '@joinery/http'
import { type DurableObjectStoreOptions, durableObjectStore, hasStore, r2Files } from '@joinery/storage/durable-object'
import { withReserve } from '@joinery/storage/internal'
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { Logger } from 'pino'
import { startTokens } from '../access/start-tokens.ts'
import type { Tokens } from '../access/tokens.ts'
import { isAdministrative } from '../documents/attributes.ts'
import { ServerError } from '../errors.ts'
import { sha256 } from '../sha256.ts'
import type { AdminHost } from './admin/admin.ts'
import { Deletion } from './admin/deletion.ts'
import { storeLimits } from './limit-overrides.ts'
import { consoleLogger } from './logger.ts'
import type { SyncObjectOptions } from './options.ts'
import type { ObjectState } from './platform.ts'
import { HibernatingSockets } from './sockets.ts'
import { startTenantServer, type TenantServer } from './tenant-server.ts'

const IDLE_MS = 60_000
/** Bounds on the time between the alarms of an object that is awake. Each alarm is billed as a request and a row. */
const CHECK_MS = { min: 1_000, first: 5_000, max: 30_000 }
const AFTER_FAILURE_MS = 600_000
const TRANSITIONS = 'transitions'

export class Lifecycle implements AdminHost {
  readonly tenant: string
  readonly options: SyncObjectOptions
  readonly logger: Logger
  readonly storage: ObjectState['storage']
  readonly files: FileStore | undefined
  readonly sockets: HibernatingSockets
  readonly deletion: Deletion
  readonly #mutex = new KeyedMutex()
  #server: TenantServer | undefined
  #tokens: Tokens | undefined
  /** Until a client has authenticated, the server runs on an empty store in memory, so strangers leave no data. */
  #exists: boolean
  #requests = 0
  #requestedMs = 0

  constructor(state: ObjectState, tenant: string, options: SyncObjectOptions) {
    this.tenant = tenant
    this.options = options
    this.logger = consoleLogger(options.logLevel ?? 'warn', { tenant })
    this.storage = state.storage
    const files = options.files && r2Files(options.files, `joinery/${sha256('hex', tenant)}/`)
    this.sockets = new HibernatingSockets(state)
    this.#exists = hasStore(state.storage)
    this.deletion = new Deletion(state.storage, files)
    this.files = files && this.deletion.guard(files)
  }

  get exists(): boolean {
    return this.#exists
  }

  /** Calls `use` with the running server. Calls keep their order, and the server cannot stop before `use` returns. */
  withServer<T>(use: (server: TenantServer) => T): T | Promise<T> {
    if (this.#server !== undefined && this.#mutex.tasks === 0) return use(this.#server)
    // The array keeps the lock from waiting for a promise that `use` returns.
    return this.#mutex.run(TRANSITIONS, async () => [use(await this.#start())] as const).then(([result]) => result)
  }

  /** Like `withServer`, with the sockets attached to the server. */
  withSockets<T>(use: (sockets: HibernatingSockets) => T): T | Promise<T> {
    return this.withServer(({ app }) => {
      this.sockets.attach(app.sessions)
      return use(this.sockets)
    })
  }

  wakeClients(): void {
    if (this.#server === undefined) return
    this.sockets.attach(this.#server.app.sessions)
    this.sockets.changed()
  }

  disconnectClients(windowMs?: number): void {
    this.sockets.closeAll(windowMs)
  }

  /** Keeps the server running until the returned function is called, and then for `idleMs` if it was in use. */
  beginRequest(): (wasUse: boolean) => void {
    this.#requests += 1
    return (wasUse) => {
      this.#requests -= 1
      if (wasUse) this.#requestedMs = Date.now()
    }
  }

  async running(): Promise<TenantServer> {
    this.deletion.requireOpen()
    await this.#create()
    return this.withServer((server) => server)
  }

  stopped<T>(task: (store: Store) => Promise<T>): Promise<T> {
    // A new tenant has few clients, so they need not spread out their return. A window of 0 would mean backoff.
    const windowMs = this.#exists ? undefined : 1
    this.#exists = true
    return this.#mutex.run(TRANSITIONS, async () => {
      this.deletion.requireFinished()
      // A deletion may have run while this task waited.
      this.#exists = true
      this.disconnectClients(windowMs)
      await this.#stop()
      const store = await this.#openStore({ limits: withReserve(storeLimits(this.options)) })
      return task(store).finally(() => store.close())
    })
  }

  deleteStep(): Promise<boolean> {
    return this.#mutex.run(TRANSITIONS, async () => {
      this.disconnectClients()
      await this.#stop()
      const isDone = await this.deletion.step()
      this.#exists = hasStore(this.storage)
      await this.storage.deleteAlarm()
      return isDone
    })
  }

  /** Cleans up, and stops an idle server. If the object was reset, starting the server resumes its webhooks. */
  async alarm(): Promise<void> {
    if (this.deletion.isClosed) return
    // Cloudflare gives up on an alarm after six failures, so the next one is set first.
    const isStarting = this.#server === undefined
    if (isStarting && this.#exists) await this.storage.setAlarm(Date.now() + AFTER_FAILURE_MS)
    const cleanUpMs = await this.withServer((server) => (this.#exists ? server.cleanUp() : Number.POSITIVE_INFINITY))
    await this.#mutex.run(TRANSITIONS, () => this.#sleepIfIdle(cleanUpMs))
  }

  async #sleepIfIdle(cleanUpMs: number): Promise<void> {
    if (this.deletion.isClosed) return
    if (this.#server === undefined) return await this.#checkIn(CHECK_MS.max)
    const { app, service, webhooks } = this.#server
    const { dueMs = Number.POSITIVE_INFINITY } = webhooks
    const waitMs = Math.max(this.#requestedMs, this.sockets.lastActiveMs) + this.#idleMs - Date.now()
    if (waitMs > 0 || dueMs <= Date.now() || service.backlog.tasks > 0) return await this.#checkIn(waitMs)
    const isBusy = this.#requests > 0 || app.links.size > 0
    if (isBusy || !this.sockets.park()) return await this.#checkIn(this.#idleMs)
    await this.#stop()
    const nextMs = Math.min(dueMs, cleanUpMs)
    await (Number.isFinite(nextMs) ? this.storage.setAlarm(nextMs) : this.storage.deleteAlarm())
  }

  get #idleMs(): number {
    return this.#exists ? (this.options.idleMs ?? IDLE_MS) : CHECK_MS.min
  }

  #checkIn(ms: number): Promise<void> {
    return this.storage.setAlarm(Date.now() + Math.min(CHECK_MS.max, Math.max(CHECK_MS.min, ms)))
  }

  #openStore(options: DurableObjectStoreOptions): Promise<Store> {
    return durableObjectStore(this.storage, { epoch: this.options.epoch, ...options })
  }

  async #create(): Promise<void> {
    if (!this.#exists) await this.stopped(async () => this.logger.info('created the tenant'))
  }

  /** Replaces the server in memory once a client has authenticated. That client must try again. */
  #onFirstClient(): never {
    this.#create().catch((error: unknown) => {
      this.logger.error({ failure: shownFailure(error) }, 'could not create the tenant')
    })
    throw new ServerError('SHUTTING_DOWN', 'the tenant is being created')
  }

  async #start(): Promise<TenantServer> {
    if (this.#server !== undefined) return this.#server
    this.deletion.requireOpen()
    const { tenant, options, logger, files } = this
    this.#tokens ??= options.tokens && (await startTokens(options.tokens, { logger, nowMs: Date.now }))
    const exists = this.#exists
    const store = exists
      ? await this.#openStore({ limits: storeLimits(options), isEssential: isAdministrative })
      : memoryStore()
    const onAdmitted = exists ? () => {} : () => this.#onFirstClient()
    this.#server = await startTenantServer({ tenant, options, logger, store, files, tokens: this.#tokens, onAdmitted })
    if (exists) this.#server.service.files?.check?.()
    await this.#checkIn(Math.min(this.#idleMs, CHECK_MS.first))
    logger.info('the server started')
    return this.#server
  }

  async #stop(): Promise<void> {
    const server = this.#server
    this.#server = undefined
    if (server === undefined) return
    await server.stop()
    this.logger.info('the server stopped')
  }
}
