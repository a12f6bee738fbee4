/** The implementation of `Client`: its documents, status and shared context. */
import { encodeUtf8, type FieldSpecs, type Schema } from '@joinery/core'
import { checkNames, refuse, systemHost } from '@joinery/http-client/common'
import { facadeOf } from '@joinery/http-client/internal'
import type { Listed } from '@joinery/sync'
import { textBytesMax } from '@joinery/sync/internal/device'
import { DeviceUser } from '../connection/device-user.ts'
import { ServerClock } from '../connection/server-clock.ts'
import { Documents } from '../document/documents.ts'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import { retryUntil } from '../local/retry.ts'
import type { Backend } from './backend.ts'
import { type ClientContext, ofPresentPerson } from './context.ts'
import type { ClientFeature } from './feature.ts'
import { drawActor, onNetwork } from './host.ts'
import { defaultLiveLimits } from './limits.ts'
import { Listeners, Watched } from './listeners.ts'
import { exposeParts } from './parts.ts'
import type { Client, ClientOptions, ClientStatus, ForgetOptions } from './types.ts'

function requireHere(name: string, option: 'openSocket' | 'randomBytes', options: ClientOptions): void {
  if (options[option] === undefined && !(name in globalThis)) {
    refuse('CLIENT_ARGUMENT', `this platform has no ${name}: pass \`${option}\``)
  }
}

const MEMBERS = ['open', 'delete', 'forget', 'unsent', 'status', 'onStatus', 'connectNow', 'close'] as const

export class LiveClient implements Client {
  readonly facade: Client = facadeOf(this as LiveClient, MEMBERS)
  readonly context: ClientContext
  /** The `user` option in the server's format, `user:ID`. */
  readonly subject: string | undefined
  readonly user: DeviceUser
  readonly clock: ServerClock
  readonly documents: Documents
  readonly listed: Listeners<[Listed]> = new Listeners()
  readonly #status: Watched<ClientStatus>
  readonly #features = new Set<ClientFeature>()
  readonly #endNetwork: () => void
  backend: Backend
  closed: Promise<void> | undefined

  constructor(options: ClientOptions, storageName: string | undefined, createBackend: (client: LiveClient) => Backend) {
    checkNames(options)
    requireHere('WebSocket', 'openSocket', options)
    requireHere('crypto', 'randomBytes', options)
    const { tenant, nodeId, randomBytes } = options
    const host = options.host ?? systemHost
    const limits = { ...defaultLiveLimits, ...options.limits }
    const clock = new ServerClock(host, limits)
    this.clock = clock
    this.subject = options.user === undefined ? undefined : `user:${options.user}`
    const user = new DeviceUser({
      tenant,
      subject: this.subject,
      persist: (write) => retryUntil(() => this.closed !== undefined, write, this.context),
      lock: () => this.context.tabs?.lock?.('users'),
      onTurn: () => {
        this.documents.changeUser()
        for (const feature of this.#features) feature.onConnection?.()
      },
    })
    this.user = user
    const backend = (): Backend => this.backend
    this.context = {
      tenant,
      get turn() {
        return user.turn
      },
      get scope() {
        return user.scopeOf(this.turn)
      },
      get person() {
        return this.turn.person
      },
      storageName,
      nodeId,
      get session() {
        return backend().session
      },
      observers: new Set(),
      sessionAfter: (full) => backend().sessionAfter(full),
      replica: (options) => backend().replica(options),
      host,
      limits,
      clock,
      readHistory: (id, query) => backend().request(({ readHistory }, options) => readHistory(id, query, options)),
      migrate: (id, change) =>
        backend().request(({ migrateDocument }, options) => migrateDocument(id, change, options)),
      request: (send) => backend().request((_, options) => send(options)),
      randomBytes,
      undoGrouping: options.undoGrouping,
      drawActorId: () => drawActor(nodeId, clock.nowMs, randomBytes).id,
      storage: () => backend().storage.storage,
      get tabs() {
        return backend().storage.tabs
      },
      get writeAhead() {
        return backend().storage.writeAhead
      },
      shelf: () => backend().storage.shelf(),
      onStorageError: (error) => this.#storageFailed(error),
    }
    this.documents = new Documents({
      context: this.context,
      connection: () => backend().connection,
      onStatus: () => this.touch(false),
      features: this.#features,
      isDurable: () => backend().storage.status.durable,
    })
    this.backend = createBackend(this)
    this.#status = new Watched(() => this.#read())
    this.#expose()
    this.#endNetwork = onNetwork(() => this.connectNow())
  }

  #expose(): void {
    exposeParts(this.facade, {
      context: this.context,
      listed: this.listed,
      attach: (feature) => {
        this.#features.add(feature)
        return () => this.#features.delete(feature)
      },
      touch: () => this.touch(false),
      isDurable: () => this.backend.storage.status.durable,
      documents: this.documents,
      key: () => this.backend.key,
      request: this.context.request,
    })
  }

  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options: OpenOptions = {}): OpenDoc<S> {
    if (this.closed !== undefined) refuse('CLIENT_CLOSED', 'the client was closed')
    if (typeof id !== 'string' || id === '' || encodeUtf8(id).length > textBytesMax) {
      refuse('CLIENT_ARGUMENT', `a document id must be a string of 1 to ${textBytesMax} bytes`)
    }
    return this.documents.open(id, schema, options)
  }

  async delete(id: string): Promise<void> {
    await this.backend.request(({ deleteDocument }, options) => deleteDocument(id, options))
    this.documents.removed.emit(id, true)
  }

  async forget(id: string, options?: ForgetOptions): Promise<void> {
    const context = ofPresentPerson(this.context)
    const forgotten = this.documents.remove(id, () => this.backend.forget(context, id, options))
    await Promise.all([forgotten, ...[...this.#features].map((feature) => feature.onForget?.(id, forgotten))])
  }

  unsent(): Promise<readonly string[]> {
    return this.backend.unsent()
  }

  get status(): ClientStatus {
    return this.#status.value
  }

  onStatus(listener: () => void): () => void {
    return this.#status.listen(listener)
  }

  connectNow(): void {
    this.backend.connectNow()
    for (const document of this.documents.living) document.askForRole()
  }

  close(): Promise<void> {
    this.closed ??= this.#close()
    return this.closed
  }

  async #close(): Promise<void> {
    this.#endNetwork()
    const ended = Promise.all([...[...this.#features].map((feature) => feature.close?.()), this.documents.close()])
    this.backend.close()
    this.#status.clear()
    this.#abandon()
    await ended
    await this.backend.storage.close()
  }

  #storageFailed(error: unknown): void {
    this.backend.storage.failed(error)
    if (this.closed !== undefined) this.#abandon()
  }

  /** Abandons pending writes if the storage is failing, so that closing does not hang. `status` has the error. */
  #abandon(): void {
    if (this.backend.storage.error !== undefined) this.documents.abandon()
  }

  touch(documents: boolean): void {
    // `#status` is undefined if a part of the client reports its status during construction.
    this.#status?.touch()
    if (!documents) return
    this.documents.touch()
    for (const feature of this.#features) feature.onConnection?.()
  }

  #read(): ClientStatus {
    const { session, storage, error } = this.backend
    const counts: ReturnType<Required<ClientFeature>['status']>[] = [
      ...[...this.documents.living].map(({ status }) => status),
      ...[...this.#features].map((feature) => feature.status?.() ?? {}),
    ]
    const total = (name: keyof (typeof counts)[0]) => counts.reduce((sum, each) => sum + (each[name] ?? 0), 0)
    return {
      online: session.online,
      pending: total('pending'),
      refused: total('refused'),
      uploads: total('uploads'),
      lastError: storage.error ?? error,
      storage: storage.status,
    }
  }
}
