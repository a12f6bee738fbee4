/** Implements the document handle that `client.open` returns. */

import type { FieldSpecs, Fields, JsonOf, Migration, Path, RootFields, SchemaDoc, Seed } from '@joinery/core'
import { ClientError } from '@joinery/http-client/common'
import type { HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import { facadeOf } from '@joinery/http-client/internal'
import { Readers } from '../binding/readers.ts'
import { selectPath, selectWith } from '../binding/select.ts'
import type { ReplicaOptions } from '../client/context.ts'
import { onHide } from '../client/host.ts'
import { Listeners, Watched } from '../client/listeners.ts'
import type { DocReplica, OpenStorage } from '../client/storage-provider.ts'
import type { Turn } from '../connection/device-user.ts'
import { undoName } from '../local/records.ts'
import { loadMigrator, type MigrationState, typesOfMigrations } from '../migrations/migrations.ts'
import { PresenceState } from '../presence/presence-state.ts'
import { UndoHistory } from '../undo/undo-history.ts'
import { DocumentAccess } from './access.ts'
import { Loaded } from './loaded.ts'
import { refusedEditsOf, undoOf } from './members.ts'
import { type DocumentParts, exposeDocument } from './parts.ts'
import type { DocPresence } from './presence-types.ts'
import { Replicas } from './replicas.ts'
import { type ClientConnection, StatusReader } from './status.ts'
import type { DocAccess, DocStatus, DocUndo, EditOptions, LiveDocEvent, OpenDoc, RefusedEdits } from './types.ts'

export interface LiveDocumentOptions<S extends FieldSpecs>
  extends Pick<
    ReplicaOptions<S>,
    'id' | 'schema' | 'type' | 'types' | 'seed' | 'incarnationSuffix' | 'context' | 'after'
  > {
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
  readonly facade: OpenDoc<S>
  readonly ready: Promise<void>
  readonly refused: RefusedEdits
  readonly access: DocAccess
  readonly presence: DocPresence
  readonly #access: DocumentAccess
  readonly #options: LiveDocumentOptions<S>
  readonly #parts: DocumentParts
  readonly #replicas: Replicas<S>
  readonly #events = new Listeners<[LiveDocEvent]>()
  #readers: Readers<S> | undefined
  readonly #status: Watched<DocStatus>
  readonly #statusReader = new StatusReader<S>()
  readonly #presence: PresenceState
  readonly #undoHistory: UndoHistory
  readonly #undo: DocUndo
  readonly #endHide: () => void
  readonly #loaded = new Loaded()
  #migrator: MigrationState | undefined
  #migrations: readonly Migration[] | undefined
  #loadError: ClientError | undefined

  constructor(options: LiveDocumentOptions<S>) {
    this.#options = options
    const { host, limits } = options.context
    this.#presence = new PresenceState({ host, limits, send: (state) => this.#replica.present(state) })
    const replica: ReplicaOptions<S> = {
      ...options,
      onChange: (event, gone) => {
        this.#undoHistory?.changed(gone)
        if (event.change?.isRestore) this.#undoHistory?.restored(this.#replica)
        // If a listener reacts with a change of its own, add that change to the same undo step.
        if (event.origin === 'local') this.#undoHistory?.as('joined', () => this.#events.emit(event))
        else this.#events.emit(event)
        this.#undoHistory?.repair(this, this.#replica)
      },
      onStatus: () => this.touch(),
      onPeers: (peers) => this.#presence.heard(peers),
      onEvent: (frame) => this.#parts.onEvent?.(frame),
    }
    const replicas = new Replicas(replica, (error) => this.#switched(error))
    this.#replicas = replicas
    this.#access = new DocumentAccess(() => this.#replica.access)
    this.access = facadeOf(this.#access, ['role', 'reason', 'mayWrite', 'subscribe'])
    this.presence = this.#presence.facade
    this.#status = new Watched(() =>
      this.#statusReader.read(this.#replica, options.connection(), this.#loadError, this.#migrator),
    )
    const { context, id } = options
    const { shelf } = context
    const doc = (): DocReplica<S>['doc'] => this.#replica.doc
    this.#undoHistory = new UndoHistory({
      get name() {
        return undoName(replicas.context.scope, id)
      },
      host,
      limits,
      doc,
      shelf,
      isProvisional: (time) => !!this.#replica.state?.pending.some(({ timeMicros }) => timeMicros === time),
      isByTime: context.undoGrouping === 'time',
    })
    this.#endHide = onHide(() => void this.#undoHistory.flush())
    this.ready = replicas.loaded().then(() => this.#undoHistory.resume())
    this.ready.then(
      () => this.#lookForServer(),
      (error: unknown) => {
        if (error instanceof ClientError) this.#loadError = error
        this.touch()
      },
    )
    this.refused = refusedEditsOf(id, replicas)
    this.#undo = undoOf(this.#undoHistory, replicas)
    this.facade = facadeOf(this as LiveDocument<S>, MEMBERS)
    this.#parts = {
      ...options,
      get replica() {
        return replicas.shown
      },
    } as unknown as DocumentParts
    exposeDocument(this.facade, this.#parts)
  }

  get #replica(): DocReplica<S> {
    return this.#replicas.shown
  }

  get id(): string {
    return this.#options.id
  }

  get isReady(): boolean {
    return this.#replica.isReady
  }

  get loaded(): Promise<void> {
    return this.#loaded.promise
  }

  get root(): Fields<S> {
    return this.#replica.doc.root
  }

  change<R>(mutate: (root: Fields<S>) => R, options: EditOptions & { readonly result: true }): R
  change<R>(mutate: (root: Fields<S>) => R, options?: EditOptions): boolean
  change(mutate: (root: Fields<S>) => unknown, options: EditOptions & { readonly result?: true } = {}): unknown {
    const { undo, message } = options
    const note = message === undefined ? undefined : { message }
    let result: unknown
    const run = (root: Fields<S>): void => {
      result = mutate(root)
    }
    const change = (): boolean => this.#replica.change(run, note)
    const changed = undo === false ? this.#undoHistory.as('never', change) : change()
    return options.result ? result : changed
  }

  toJSON(): JsonOf<S> {
    return this.#replica.doc.toJSON() as JsonOf<S>
  }

  snapshot(): Uint8Array {
    return this.#replica.doc.snapshot()
  }

  subscribe(listener: (event: LiveDocEvent) => void): () => void {
    return this.#events.add(listener)
  }

  select<T>(what: Path | ((root: RootFields<S>) => T), listener: (value: never) => void): () => void {
    const emit = listener as (value: unknown) => void
    this.#readers ??= new Readers(this)
    if (typeof what === 'function') return selectWith(this.#readers, what, emit)
    return selectPath(this.#readers, () => this.#replica.doc, what, emit)
  }

  get undo(): DocUndo {
    // Reading `manager` starts recording changes.
    void this.#undoHistory.manager
    return this.#undo
  }

  get status(): DocStatus {
    return this.#status.value
  }

  onStatus(listener: () => void): () => void {
    return this.#status.listen(listener)
  }

  async saved(): Promise<void> {
    // Unsent edits from earlier sessions are known only after loading.
    if (!this.isReady) await this.#replicas.loaded()
    return this.#replica.saved()
  }

  async durable(): Promise<void> {
    await Promise.all([this.#replicas.former, this.#replica.durable()])
  }

  history(query: HistoryQuery = {}): Promise<HistoryPage> {
    return this.#options.context.readHistory(this.id, query)
  }

  close(): Promise<void> {
    return this.#options.release()
  }

  /** Closes the document regardless of its open count. */
  async end(): Promise<void> {
    this.#parts.isClosed = true
    this.#parts.onEvent?.()
    this.#presence.close()
    this.#access.clear()
    this.#events.clear()
    this.#status.clear()
    this.#endHide()
    this.#migrator?.close()
    this.#loaded.settle(new ClientError('CLIENT_CLOSED', 'the document was closed'))
    await this.#undoHistory.flush()
    await this.#replicas.close()
  }

  /** The document's incarnation id. File uploads need it, because a file belongs to one incarnation. */
  get incarnation(): string | undefined {
    return this.#replica.incarnation
  }

  /** The in-memory document. In browsers, the storage may lag behind it by a second. */
  get shown(): Pick<SchemaDoc, 'incarnation' | 'version'> {
    return this.#replica.doc
  }

  /** The sign-in period of the user whose copy is shown. */
  get turn(): Turn {
    return this.#replicas.context.turn
  }

  get replicaOptions(): Replicas<S>['options'] {
    return this.#replicas.options
  }

  sow(seed: Seed): void {
    this.#replicas.sow(seed)
  }

  /** Starts running `migrations`. Does nothing if migrations have already been set for this document. */
  migrate(migrations: readonly Migration[]): void {
    if (this.#migrator !== undefined) return
    this.#migrations = migrations
    const { id, context, types = typesOfMigrations(migrations) } = this.#options
    const onStatus = (): void => this.touch()
    this.#migrator = loadMigrator({ id, context, types, migrations, replica: this.#replica, onStatus }, (loaded) => {
      this.#migrator = loaded
    })
    if (this.isReady && this.#migrator.isBehind) this.#loaded.reopen()
  }

  /** Moves the document to a new storage after the previous one was lost. */
  async move(storage: OpenStorage): Promise<void> {
    await Promise.all([...this.#replicas.all].map((replica) => replica.move(storage)))
  }

  /** Switches to the copy of the user who has just signed in. */
  changeUser(): void {
    this.#presence.changeUser(this.#options.connection() === 'connecting')
    this.#replicas.changeUser()
  }

  /** Called once the new user's copy is shown. `error` is set if that copy failed to load. */
  #switched(error: unknown): void {
    if (this.#loadError !== undefined && !this.#undoHistory.isResumed) void this.#undoHistory.resume()
    this.#loadError = error instanceof ClientError ? error : undefined
    this.#undoHistory.forget()
    this.#undoHistory.changed()
    this.#migrator?.close()
    this.#migrator = undefined
    if (this.#migrations !== undefined) this.migrate(this.#migrations)
    this.#events.emit({ origin: 'reset', patches: [] })
    this.touch()
  }

  askForRole(): void {
    this.#replica.askForRole?.()
  }

  abandon(): void {
    for (const replica of this.#replicas.all) replica.abandon()
  }

  /** Refreshes derived state after a possible change to the connection or the document. */
  touch(): void {
    // Ignore status reports that the replica makes while this handle is still being constructed.
    if (this.#status === undefined) return
    this.#replica.touch?.()
    this.#presence.live(this.#replica.isLive, this.#options.context.keepsPresence?.(this, this.#options.connection()))
    this.#migrator?.touch()
    this.#undoHistory?.repair(this, this.#replica)
    this.#status.touch()
    this.#access.touch()
    this.#lookForServer()
    this.#options.onStatus()
  }

  #lookForServer(): void {
    const { contact } = this.#replica
    // `loaded` must not resolve before `ready`, which also waits for the saved undo steps.
    const isReady = this.isReady && this.#undoHistory.isResumed
    const error =
      this.#loadError ??
      this.#migrator?.error ??
      (contact === 'refused' ? this.#statusReader.refusalError(this.#replica) : undefined)
    // When offline, do not wait for migrations; show the unmigrated document.
    const isWaiting = this.#options.connection() !== 'offline' && this.#migrator?.isWaiting
    if (error !== undefined || (isReady && contact === 'seen' && !isWaiting)) this.#loaded.settle(error)
  }
}
