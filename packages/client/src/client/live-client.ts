// biome-ignore-all assist/source/organizeImports: bundlers keep this order, which compresses better.
/** The implementation of `Client`: a storage, connections and documents, and the features that attach to them. */

import { encodeUtf8, type FieldSpecs, type Schema } from '@joinery/core'
import { ClientError, checkNames, refuse, systemHost } from '@joinery/http-client/common'
import { Replica } from '../document/replica.ts'
import { explain } from '@joinery/core/internal'
import type { Listed } from '@joinery/sync'
import { facadeOf } from '@joinery/http-client/internal'
import { type ClientFeature, type ClientParts, type Counts, clients } from './parts.ts'
import { textBytesMax } from '@joinery/sync/internal/device'
import { StorageManager } from '../local/storage.ts'
import { builtIn, hookOf } from '../common/features.ts'
import type { ResolvedOptions } from '../connection/client-options.ts'
import { drawActor, onNetwork } from '../common/host.ts'
import { Connections } from '../connection/connections.ts'
import { Listeners, Watched } from '../common/listeners.ts'
import type { ClientContext } from '../document/context.ts'
import { DeviceUser } from '../connection/device-user.ts'
import { defaultLiveLimits } from '../common/limits.ts'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import { type Document, Documents } from '../document/documents.ts'
import { ServerClock } from '../connection/server-clock.ts'
import type { Client, ClientStatus, ForgetOptions } from './types.ts'

function requireHere(name: string, option: 'openSocket' | 'randomBytes', options: ResolvedOptions): void {
  if (options[option] === undefined && !(name in globalThis)) {
    refuse('CLIENT_ARGUMENT', explain(`this platform has no ${name}: pass \`${option}\``))
  }
}

const MEMBERS = ['open', 'delete', 'forget', 'unsent', 'status', 'onStatus', 'connectNow', 'close'] as const

export class LiveClient implements Client, ClientParts {
  readonly facade: Client = facadeOf(this as LiveClient, MEMBERS)
  declare readonly features: Set<ClientFeature>
  declare readonly context: ClientContext
  declare readonly connections: Connections
  declare readonly documents: Documents
  readonly listed: Listeners<[Listed]> = new Listeners()
  readonly changed: Listeners<[]> = new Listeners()
  closed: Promise<void> | undefined
  readonly #user: DeviceUser
  readonly #storage: StorageManager
  /** Undefined while the constructor runs, during which parts of the client may already report their status. */
  readonly #status: Watched<ClientStatus>
  readonly #endNetwork: () => void
  /** Set once closing has sent what it could. */
  #isEnding = false

  constructor(given: ResolvedOptions, list: readonly ClientFeature[]) {
    checkNames({ ...given, nodeId: given.nodeId === undefined ? 'default' : given.nodeId })
    requireHere('WebSocket', 'openSocket', given)
    requireHere('crypto', 'randomBytes', given)
    const features = new Set(list)
    this.features = features
    const options = {
      ...given,
      features,
      host: given.host ?? systemHost,
      limits: { ...defaultLiveLimits, ...given.limits },
      subject: given.user === undefined ? undefined : `user:${given.user}`,
      onStorageError: (error: unknown) => {
        this.#storage.failed(error)
        if (this.#isEnding) this.#abandon()
      },
    }
    const clock = new ServerClock(options.host, options.limits)
    const user = new DeviceUser({
      ...options,
      lock: () => this.context.tabs?.lock?.('users'),
      unreachable: () => this.connections.unreachable,
      onTurn: () => {
        for (const document of this.documents.living) document.changeUser()
        for (const feature of features) feature.onConnection?.()
      },
    })
    this.#user = user
    this.#storage = new StorageManager({
      ...options,
      onOpen: async (store) => {
        await user.resume(store)
        await clock.resume(store)
      },
      onMoved: (opened) => {
        for (const feature of features) feature.onStorage?.()
        return Promise.all([...this.documents.living].map((document) => document.move(opened)))
      },
      onStatus: this.touch,
    })
    this.connections = new Connections({
      ...options,
      nodeId: () => this.#storage.nodeId,
      named: this.#storage.named,
      tabs: this.#storage.provider?.tabs,
      openSocket: (given.fetch && given.openSocket?.withFetch?.(given.fetch)) ?? given.openSocket,
      onTime: (micros) => clock.observe(micros),
      onSubject: (named, credential) => user.is(named, credential),
      onCredential: (credential) => user.presents(credential),
      onChange: () => {
        this.touch()
        this.documents?.touch()
        for (const feature of features) feature.onConnection?.()
      },
      onListed: (listed) => this.listed.emit(listed),
    })
    this.context = this.#contextOf(options, clock)
    this.documents = new Documents({
      context: this.context,
      connection: () => this.connections.first.connection.state,
      onStatus: this.touch,
      changed: this.changed,
      failure: () => this.status.lastError,
      features,
      isDurable: this.isDurable,
    })
    this.#status = new Watched(() => this.#read())
    this.#endNetwork = onNetwork(() => this.connectNow())
    this.#storage.provider?.onErase?.(() =>
      this.close().catch(() => {
        // Erasing is meant to take unsent edits too.
      }),
    )
    clients.set(this.facade, this)
    for (const feature of features) feature.start?.(this)
  }

  #contextOf(
    options: ResolvedOptions & Pick<ClientContext, 'host' | 'limits' | 'onStorageError'>,
    clock: ServerClock,
  ): ClientContext {
    const { connections, features } = this
    const [user, storage] = [this.#user, this.#storage]
    const { name: storageName, tabs, writeAhead, shelf } = storage.provider ?? {}
    const open: ClientContext['replica'] = (each) => new Replica(each, features)
    return {
      ...options,
      get nodeId() {
        return storage.nodeId
      },
      named: storage.named,
      get turn() {
        return user.turn
      },
      get scope() {
        return user.scopeOf(this.turn)
      },
      get person() {
        return this.turn.person
      },
      features,
      clock,
      hasStorage: !!storage.provider,
      storageName,
      tabs,
      writeAhead,
      shelf,
      session: connections.first.session,
      sessionAfter: (full) => connections.after(full),
      replica: (each) => hookOf(features, 'wrapReplica')?.(each, open) ?? open(each),
      identity: connections,
      drawActorId: () => drawActor(storage.nodeId, clock.nowMs, options.randomBytes).id,
      storage: () => storage.opened,
      isStorageFull: () => storage.error?.code === 'CLIENT_STORAGE_FULL',
    }
  }

  readonly attach = (feature: ClientFeature): (() => void) => {
    this.features.add(feature)
    return () => this.features.delete(feature)
  }

  readonly touch = (): void => {
    this.#status?.touch()
    this.changed.emit()
  }

  readonly isDurable = (): boolean => this.#storage.status.durable

  open<S extends FieldSpecs>(id: string, schema: Schema<S>, options: OpenOptions = {}): OpenDoc<S> {
    if (this.closed) refuse('CLIENT_CLOSED', explain('the client was closed'))
    if (typeof id !== 'string' || id === '' || encodeUtf8(id).length > textBytesMax) {
      refuse('CLIENT_ARGUMENT', explain(`a document id must be a string of 1 to ${textBytesMax} bytes`))
    }
    return this.documents.open(id, schema, options)
  }

  async delete(id: string): Promise<void> {
    return builtIn(this.features, 'delete')(this, id)
  }

  async forget(id: string, options?: ForgetOptions): Promise<void> {
    return builtIn(this.features, 'forget')(this, id, options)
  }

  async unsent(): Promise<readonly string[]> {
    return builtIn(this.features, 'unsent')(this)
  }

  get status(): ClientStatus {
    return this.#status.value
  }

  onStatus(listener: () => void): () => void {
    return this.#status.listen(listener)
  }

  connectNow(): void {
    this.connections.now()
    for (const document of this.documents.living) document.replica.askForRole?.()
  }

  close(): Promise<void> {
    if (this.closed)
      return this.closed.catch(() => {
        // The first call has reported what was lost.
      })
    this.closed = this.#close()
    return this.closed
  }

  async #close(): Promise<void> {
    this.#endNetwork()
    const documents = [...this.documents.living]
    const senders = documents.map((document) => this.documents.sendUnstored(document))
    const sending = [...senders, ...[...this.features].map((feature) => feature.sendUnstored?.())].filter(Boolean)
    const outcomes = sending.length > 0 ? await Promise.allSettled(sending) : []
    this.#isEnding = true
    const ended = Promise.all([...[...this.features].map((feature) => feature.close?.()), this.documents.close()])
    this.connections.close()
    this.#status.clear()
    this.#user.writes.end('abandoned')
    this.#abandon()
    await ended
    await this.#storage.close()
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
    this.#requireStored(documents)
  }

  /** Throws if closing has given up edits that are neither sent, nor stored, nor in the write-ahead log. */
  #requireStored(documents: readonly Document[]): void {
    const { error: cause } = this.#storage
    const lost = documents.find(({ replica }) => replica.undurable > 0)
    if (cause && lost && this.context.writeAhead?.isComplete?.() !== true)
      throw new ClientError('CLIENT_UNSENT', `closed with unsent edits of "${lost.id}": ${cause.message}`, { cause })
  }

  /** Abandons pending writes if the storage is failing, so that closing does not hang. `status` has the error. */
  #abandon(): void {
    if (this.#storage.error) for (const document of this.documents.living) document.abandon()
  }

  #read(): ClientStatus {
    const { first, credentials } = this.connections
    const counts: (Counts | undefined)[] = [
      ...[...this.documents.living].map(({ status }) => status),
      ...[...this.features].map((feature) => feature.status?.()),
    ]
    const total = (name: Exclude<keyof Counts, 'counted'>) => counts.reduce((sum, each) => sum + (each?.[name] ?? 0), 0)
    return {
      online: first.session.online,
      pending: total('pending'),
      counted: counts.some((each) => each?.counted),
      refused: total('refused'),
      uploads: total('uploads'),
      lastError: this.#storage.error ?? hookOf(this.features, 'offline') ?? credentials.error ?? first.connection.error,
      storage: this.#storage.status,
    }
  }
}
