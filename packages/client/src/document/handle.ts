/** Implements the document handle that `client.open` returns. */

import type { FieldSpecs, Fields, JsonOf, Path, RootFields } from '@joinery/core'
import { usesMigrations, usesSeeds } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import { facadeOf } from '@joinery/http-client/internal'
import { builtIn, hookOf } from '../common/features.ts'
import { Listeners, Watched } from '../common/listeners.ts'
import type { Turn } from '../connection/device-user.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { DocReplica, OpenStorage } from '../local/storage-provider.ts'
import type { LiveDocEvent } from '../local/types.ts'
import { DocumentAccess } from './access.ts'
import type { ClientContext, ReplicaOptions } from './context.ts'
import type { HandlePart, MigrationStatus } from './handle-part.ts'
import { Loaded } from './loaded.ts'
import type { DocPresence } from './presence-types.ts'
import { Replicas } from './replicas.ts'
import { type ClientConnection, StatusReader } from './status.ts'
import type { DocAccess, DocStatus, DocUndo, EditOptions, OpenDoc, RefusedEdits } from './types.ts'

export interface HandleHooks {
  /** Called for each new handle. */
  handle?(document: LiveDocument<FieldSpecs>): HandlePart
  /** Returns whether a document's presence continues without a subscription. */
  keepsPresence?(document: LiveDocument<FieldSpecs>): boolean
}

export interface LiveDocumentOptions<S extends FieldSpecs>
  extends Pick<
    ReplicaOptions<S>,
    'id' | 'schema' | 'type' | 'types' | 'seed' | 'incarnationSuffix' | 'context' | 'after'
  > {
  readonly features: Iterable<HandleHooks>
  /** Returns the client's connection state. */
  readonly connection: () => ClientConnection
  readonly onStatus: () => void
  /** Decrements the open count and closes the document at zero. */
  readonly release: () => Promise<void>
}

const MEMBERS = [
  'id',
  'ready',
  'isReady',
  'loaded',
  'root',
  'change',
  'toJSON',
  'snapshot',
  'subscribe',
  'select',
  'undo',
  'status',
  'onStatus',
  'saved',
  'durable',
  'history',
  'presence',
  'access',
  'refused',
  'close',
] as const

export class LiveDocument<S extends FieldSpecs> implements OpenDoc<S> {
  /** The public handle given to the application. */
  declare readonly facade: OpenDoc<S>
  declare readonly ready: Promise<void>
  declare readonly refused: RefusedEdits
  declare readonly access: DocAccess<S>
  declare readonly options: LiveDocumentOptions<S>
  declare readonly context: ClientContext
  declare readonly replicas: Replicas<S>
  readonly parts: HandlePart[] = []
  readonly loading: Loaded = new Loaded()
  isClosed = false
  readonly #access: DocumentAccess
  readonly #events = new Listeners<[LiveDocEvent]>()
  readonly #status: Watched<DocStatus>
  readonly #statusReader = new StatusReader<S>()
  #hasLoadedParts = false
  #loadError: ClientError | undefined

  constructor(options: LiveDocumentOptions<S>) {
    const { parts } = this
    this.options = options
    this.context = options.context
    const replica: ReplicaOptions<S> = {
      ...options,
      onChange: (event, gone) => this.#emit(event, gone),
      onStatus: () => this.touch(),
      convert: (obstacle) => hookOf(parts, 'convert')?.(obstacle),
      onPeers: (peers) => hookOf(parts, 'onPeers')?.(peers),
      onEvent: (frame) => hookOf(parts, 'onEvent')?.(frame),
    }
    const replicas = new Replicas(replica, (error) => this.#switched(error))
    this.replicas = replicas
    this.#access = new DocumentAccess(() => this.replica.access)
    this.access = facadeOf(this.#access, ['role', 'reason', 'mayWrite', 'subscribe'])
    this.#status = new Watched(() =>
      this.#statusReader.read(this.replica, options.schema, options.connection(), this.#loadError, migrationIn(parts)),
    )
    this.ready = replicas.loaded().then(() => this.#loadParts())
    this.ready.then(
      () => this.#lookForServer(),
      (error: unknown) => {
        if (error instanceof ClientError) this.#loadError = error
        this.touch()
      },
    )
    this.refused = {
      get list() {
        return replicas.shown.refused
      },
      retry: (edit) => this.replica.retry(edit),
      discard: (edit) => this.replica.discard(edit),
      export: () => ({ id: this.id, edits: this.replica.refused, value: this.replica.doc.toJSON() }),
    }
    this.facade = facadeOf(this as LiveDocument<S>, MEMBERS)
    for (const { handle } of options.features)
      if (handle) parts.push(handle(this as unknown as LiveDocument<FieldSpecs>))
  }

  get replica(): DocReplica<S> {
    return this.replicas.shown
  }

  get id(): string {
    return this.options.id
  }

  get isReady(): boolean {
    return this.replica.isReady
  }

  get loaded(): Promise<void> {
    return this.loading.promise
  }

  get root(): Fields<S> {
    return this.replica.doc.root
  }

  change<R>(mutate: (root: Fields<S>) => R, options: EditOptions & { readonly result: true }): R
  change<R>(mutate: (root: Fields<S>) => R, options?: EditOptions): boolean
  change(mutate: (root: Fields<S>) => unknown, options: EditOptions & { readonly result?: true } = {}): unknown {
    const { message } = options
    const note = message === undefined ? undefined : { message }
    let result: unknown
    const run = (root: Fields<S>): void => {
      result = mutate(root)
    }
    const change = (): boolean => this.replica.change(run, note)
    const changed = hookOf(this.parts, 'change')?.(change, options) ?? change()
    return options.result ? result : changed
  }

  toJSON(): JsonOf<S> {
    return this.replica.doc.toJSON() as JsonOf<S>
  }

  snapshot(): Uint8Array {
    return this.replica.doc.snapshot()
  }

  subscribe(listener: (event: LiveDocEvent) => void): () => void {
    return this.#events.add(listener)
  }

  select<T>(what: Path | ((root: RootFields<S>) => T), listener: (value: never) => void): () => void {
    const select = builtIn(this.parts, 'select') as this['select']
    return select(what, listener)
  }

  get undo(): DocUndo {
    return builtIn(this.parts, 'undo')()
  }

  get presence(): DocPresence {
    return builtIn(this.parts, 'presence')
  }

  get status(): DocStatus {
    return this.#status.value
  }

  onStatus(listener: () => void): () => void {
    return this.#status.listen(listener)
  }

  async saved(): Promise<void> {
    // Unsent edits from earlier sessions are known only after loading.
    if (!this.isReady) await this.replicas.loaded()
    return this.replica.saved()
  }

  async durable(): Promise<void> {
    await Promise.all([this.replicas.former, this.replica.durable()])
  }

  async history(query: HistoryQuery = {}): Promise<HistoryPage> {
    return builtIn(this.parts, 'history')(query)
  }

  close(): Promise<void> {
    return this.options.release()
  }

  /** Closes the document regardless of its open count. */
  async end(): Promise<void> {
    this.isClosed = true
    this.#access.clear()
    this.#events.clear()
    this.#status.clear()
    this.loading.settle(new ClientError('CLIENT_CLOSED', 'the document was closed'))
    await Promise.all(this.parts.map((part) => part.close?.()))
    await this.replicas.close()
  }

  /** The sign-in period of the user whose copy is shown. */
  get turn(): Turn {
    return this.replicas.context.turn
  }

  /** Moves the document to a new storage after the previous one was lost. */
  async move(storage: OpenStorage): Promise<void> {
    await Promise.all([...this.replicas.all].map((replica) => replica.move(storage)))
  }

  /** Switches to the copy of the user who has just signed in. */
  changeUser(): void {
    for (const part of this.parts) part.changeUser?.()
    this.replicas.changeUser()
  }

  /** Called once the new user's copy is shown. `error` is set if that copy failed to load. */
  #switched(error: unknown): void {
    if (this.#loadError && !this.#hasLoadedParts) void this.#loadParts().then(() => this.touch())
    this.#loadError = error instanceof ClientError ? error : undefined
    for (const part of this.parts) part.onSwitch?.()
    this.#emit({ origin: 'reset', patches: [] })
    this.touch()
  }

  async #loadParts(): Promise<void> {
    await hookOf(this.parts, 'load')?.()
    this.#hasLoadedParts = true
  }

  #emit(event: LiveDocEvent, gone?: readonly LocalChange[]): void {
    const run = (): void => this.#events.emit(event)
    const emit = hookOf(this.parts, 'emit') ?? run
    emit(run, event, gone)
  }

  abandon(): void {
    for (const replica of this.replicas.all) replica.abandon()
  }

  /** Refreshes derived state after a possible change to the connection or the document. */
  touch(): void {
    // Ignore status reports that the replica makes while this handle is still being constructed.
    if (!this.#status) return
    this.replica.onConnection?.()
    for (const part of this.parts) part.touch?.()
    this.#status.touch()
    this.#access.touch()
    this.#lookForServer()
    this.options.onStatus()
  }

  #lookForServer(): void {
    const { contact } = this.replica
    const migration = migrationIn(this.parts)
    // `loaded` must not resolve before `ready`.
    const isReady = this.isReady && this.#hasLoadedParts
    const error =
      this.#loadError ??
      migration?.error ??
      (contact === 'refused' ? this.#statusReader.refusalError(this.replica) : undefined)
    // When offline, do not wait for migrations; show the unmigrated document.
    const isWaiting = this.options.connection() !== 'offline' && migration?.isWaiting
    if (error || (isReady && contact === 'seen' && !isWaiting)) this.loading.settle(error)
  }
}

function migrationIn(parts: readonly HandlePart[]): MigrationStatus | undefined {
  if (usesMigrations || usesSeeds) return hookOf(parts, 'migration')
  return undefined
}
