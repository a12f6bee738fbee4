/**
 * The local copy of a document: its current state, its pending changes, and their persistence. A change is stored
 * before it is sent, except during a burst (see `WriteBehind`). Updates from the server go into the same log.
 */
import {
  type Actor,
  type ApplyOptions,
  applyRecords,
  type ChangeRecord,
  CoreError,
  type DocOptions,
  type FieldSpecs,
  readChangeRecord,
  type Schema,
  SchemaDoc,
  type Seed,
  VersionVector,
} from '@joinery/core'
import { type FormatChoice, wholeParts } from '@joinery/core/internal'
import { refuse, refuseReadOnly } from '@joinery/http-client/common'
import type { AccessState, AuthorName, Position, RemoteDocument } from '@joinery/sync'
import type { ReplicaOptions } from '../client/context.ts'
import { drawActor, randomName } from '../client/host.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import { mayWrite } from '../document/access.ts'
import { ChangeAuthors } from '../document/change-authors.ts'
import type { ReplicaExtension } from '../document/extension.ts'
import type { LiveDocEvent } from '../document/types.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { CopyObserver } from './copy-observer.ts'
import { lackingIn, withLeft } from './left-behind.ts'
import { isSynced, type LoadedReplica, noteOpening } from './load.ts'
import type { LogWriter } from './log-writer.ts'
import { type LocalChange, localChange, nameOf, unwritten } from './pending-changes.ts'
import { type ParkedEdit, withStored } from './records.ts'
import { baseOf, baseSnapshotOf, type RebuiltState, type ReplicaState, showsOnlySeed } from './replica-state.ts'
import { SaveWaiters } from './save-waiters.ts'
import type { LogSource } from './stored-document.ts'
import { writePosition } from './stored-log.ts'
import { joinPending, unstoredUpdates } from './take-over.ts'
import type { WriteBehind } from './write-behind.ts'

/** Persists changes when another tab is the document leader. */
export interface PersistenceDelegate {
  /** The number of edits from a replaced state that are not written yet. */
  readonly parkedCount: number
  write(change: LocalChange): void
}

const RESET: LiveDocEvent = { origin: 'reset', patches: [] }

export class LocalCopy<S extends FieldSpecs> {
  readonly waiters: SaveWaiters = new SaveWaiters()
  readonly authors: ChangeAuthors = new ChangeAuthors()
  readonly #options: ReplicaOptions<S>
  #seed: Seed | undefined
  #state: ReplicaState<S>
  #source: LogSource
  #log: LogWriter | undefined
  /** The storage scope that the document was loaded from. */
  #found: string | undefined
  /** The previous state, kept until the current one is written. */
  #before: ReplicaState<S> | undefined
  /** Recovered write-ahead changes that are waiting for dependencies from another tab or the server. */
  left: readonly Uint8Array[] = []
  /** Whether the change that is being applied was made in another tab. */
  #isTaking = false
  #made = 0
  delegate: PersistenceDelegate | undefined
  declare extension?: ReplicaExtension | undefined
  /** Decides when the log is written. Set only in browsers. */
  behind: WriteBehind<S> | undefined
  readonly observers: Set<CopyObserver<S>> = new Set()
  /** The log writer class. The replica injects it, so that a page can show this copy before the class has loaded. */
  LogWriter: typeof LogWriter | undefined
  storedAtMs: number | undefined
  /** Whether this device has ever received the server's copy, or learned that there is none. */
  hasSeenServer = false
  #access: AccessState | undefined

  constructor(options: ReplicaOptions<S>) {
    this.#options = options
    this.#seed = options.seed
    const actor = this.drawActor()
    this.#state = this.begin(this.blank(actor), actor, [])
    this.#source = this.#sourceOf(this.#state)
  }

  get state(): ReplicaState<S> {
    return this.#state
  }

  /** The pending changes without the provisional ones of other devices. */
  get own(): readonly LocalChange[] {
    return this.extension?.own ?? this.#state.pending
  }

  get seed(): Seed | undefined {
    return this.#seed
  }

  /** This device's permissions, or undefined until the server has reported them. */
  get access(): AccessState | undefined {
    return this.#access
  }

  /** Records the permissions reported by the server. */
  permit(access: AccessState): void {
    // The server repeats the permissions on every connection, usually unchanged.
    if (JSON.stringify(access) === JSON.stringify(this.#access)) return
    const isNews = this.#access !== undefined || access.fields.length > 0 || !mayWrite(access)
    this.#access = access
    this.#log?.mark({ access })
    // Save now, or a reload would restore the old permissions and accept edits that the server refuses.
    if (isNews) void this.#log?.save()
    this.#options.onStatus()
  }

  /** The storage scope. Stays fixed once the document has loaded, even if another user signs in. */
  get #scope(): string {
    return this.#found ?? this.#options.context.scope
  }

  /** The log writer. Undefined if there is no storage, or if another tab writes the document. */
  get log(): LogWriter | undefined {
    return this.#log
  }

  /** The number of local changes that would be lost if this process ended. */
  get undurable(): number {
    return unwritten(this.own).length + (this.delegate?.parkedCount ?? 0) + (this.behind?.ahead.size ?? 0)
  }

  drawActor(id?: Actor['id']): Actor {
    const { nodeId, clock, randomBytes } = this.#options.context
    const actor = drawActor(nodeId, clock.nowMs, randomBytes)
    return id === undefined ? actor : { ...actor, id }
  }

  get schema(): Schema<S> & Partial<FormatChoice> {
    return this.#options.schema
  }

  drawName(): string {
    return randomName(this.#options.context.randomBytes)
  }

  /** Creates a document that is empty except for the seed. The incarnation is random by default. */
  blank(
    actor: Actor,
    incarnation: string = this.drawName() + (this.#options.incarnationSuffix ?? '') + (this.schema.suffix ?? ''),
  ): SchemaDoc<S> {
    const doc = new SchemaDoc<S>({ ...this.#docOptions(actor), incarnation })
    if (this.#seed) doc.apply(this.#seed.change(incarnation))
    return doc
  }

  /** Without parts, returns a blank document of the given incarnation. */
  load(parts: readonly Uint8Array[], actor: Actor, incarnation?: string): SchemaDoc<S> {
    return parts.length > 0 ? SchemaDoc.load<S>(parts, this.#docOptions(actor)) : this.blank(actor, incarnation)
  }

  #docOptions(actor: Actor): DocOptions<S> {
    const { schema, types } = this.#options
    // Until the server is reached, the document may exist there in format 1, and edits should not upgrade it. Edits of
    // a seed cannot wait for that, because others share its content.
    const isNew = (): boolean => this.hasSeenServer || !!this.#seed
    return { actor, schema, isNew, copies: true, keepUnknownTypes: true, ...(types && { types }) }
  }

  /** Replaces the state with the one loaded from storage. */
  resume(loaded: LoadedReplica): void {
    const { log, parts, pending, leftBehind } = loaded
    const actor = this.drawActor(log.record.actor)
    const there = parts.length === 0 ? undefined : this.load(parts, actor)
    const lacking = lackingIn(there, leftBehind)
    const joined = withLeft(there, lacking, (left) => this.load([...parts, ...left], actor))
    const written = pending.map((bytes) => localChange(bytes, this.#nextOrder(), 'written'))
    const late = joined?.changes.map(({ bytes }) => localChange(bytes, this.#nextOrder(), 'made')) ?? []
    const state = this.begin(joined?.doc ?? there ?? this.blank(actor), actor, [...written, ...late])
    state.synced = isSynced(loaded)
    this.hasSeenServer = state.synced
    state.position = loaded.position
    this.storedAtMs = log.record.storedAtMs
    this.#access = log.record.access
    this.enter(state)
    this.#open(loaded)
    for (const change of late) this.#write(change)
    this.left = []
    this.takeLeftBehind(leftBehind)
    this.behind?.recover()
    const stored = lackingIn(undefined, leftBehind).filter(({ bytes }) => !lacking.some((each) => each.bytes === bytes))
    this.dropWrittenAhead(stored)
  }

  /**
   * Merges the stored state into the current one when this tab becomes the document leader. Returns false if they are
   * incompatible, in which case the stored state must replace the current one.
   * @param version the stored version, if this copy is known to contain all of it.
   */
  takeOver(loaded: LoadedReplica, version?: VersionVector): boolean {
    const { parts, pending, leftBehind } = loaded
    const state = this.#state
    try {
      if (!version) for (const part of parts) state.doc.apply(part)
    } catch (error) {
      if (error instanceof CoreError) return false
      throw error
    }
    const known = version ?? (parts.length === 0 ? new VersionVector() : this.load(parts, this.drawActor()).version())
    const updates = state.seed ? [] : unstoredUpdates(state, known)
    if (updates.length > 0 || isSynced(loaded)) state.synced = true
    this.hasSeenServer ||= state.synced
    const made = unwritten(state.pending)
    state.pending = joinPending(state, pending)
    this.#open(loaded)
    for (const update of updates) this.#writeUpdate(update, undefined)
    this.#written(
      state,
      made.filter((change) => change.state !== 'made'),
    )
    this.takeLeftBehind(leftBehind)
    this.behind?.recover()
    void this.#log?.write()
    return true
  }

  #open({ log, found, scope, parts }: LoadedReplica): void {
    this.#found = scope
    if (!this.LogWriter) return
    const { id, context, onStatus } = this.#options
    const { host, limits, onStorageError: onError } = context
    this.delegate = undefined
    this.#log = new this.LogWriter({ tenant: scope, id, host, limits, onError, source: () => this.#source }, log)
    this.behind = context.writeAhead?.writeBehind?.(scope, id, { copy: this, log: this.#log, context, onStatus })
    noteOpening(this.#log, found)
    this.extension?.resume(parts)
  }

  #sourceOf(state: ReplicaState<S>): LogSource {
    return {
      incarnation: state.doc.incarnation,
      get pending() {
        return state.pending
      },
      snapshot() {
        const [change] = baseSnapshotOf(state) ?? []
        return change && { change, attributes: writePosition((state.remote ?? state).position) }
      },
      written: (changes) => {
        this.#written(state, changes)
        this.takeLeftBehind()
      },
    }
  }

  #nextOrder(): number {
    this.#made += 1
    return this.#made
  }

  begin(doc: SchemaDoc<S>, actor: Actor, pending: LocalChange[]): ReplicaState<S> {
    const state: ReplicaState<S> = {
      doc,
      actor,
      pending,
      seed: pending.length === 0 ? this.#seedOf(doc) : undefined,
      synced: false,
      position: undefined,
      remote: undefined,
      refusal: undefined,
      unsubscribe: doc.subscribe(({ origin, header, record, patches }) => {
        // Queue the change before notifying listeners, since their own changes would depend on it.
        if ((origin === 'local' || this.#isTaking) && record) this.#add(state, record)
        this.#isTaking = false
        // Clear the seed, which the author of this change is responsible for sending.
        state.seed = undefined
        this.#options.onChange({ origin, patches, ...(header && { change: this.authors.describe(header) }) })
        this.#options.onStatus()
      }),
    }
    return state
  }

  /** Returns the seed change if the document contains nothing else. */
  #seedOf(doc: SchemaDoc<S>): Uint8Array | undefined {
    const seed = this.#seed
    return seed && doc.known(seed.actor) > 0 && showsOnlySeed(doc) ? seed.change(doc.incarnation) : undefined
  }

  /** Shows a seed in a document that was opened without one, provided that it is empty. */
  showSeed(seed: Seed): void {
    this.#seed = seed
    const state = this.#state
    if (state.doc.version().size > 0) return
    state.doc.apply(seed.change(state.doc.incarnation))
    state.seed = this.#seedOf(state.doc)
  }

  /** Queues the seed as an ordinary pending change. */
  queueSeed(state: ReplicaState<S> = this.#state): void {
    const { seed } = state
    state.seed = undefined
    if (seed) this.#add(state, readChangeRecord(seed))
  }

  #add(state: ReplicaState<S>, record: ChangeRecord): void {
    if (state.seed) this.queueSeed(state)
    const change = localChange(record, this.#nextOrder(), 'made')
    state.pending.push(change)
    this.#write(change)
  }

  #write(change: LocalChange): void {
    const { id, context } = this.#options
    const writer = this.behind ?? this.#log ?? this.delegate
    if (!writer) {
      this.#written(this.#state, [change])
      return
    }
    if (writer !== this.behind) context.writeAhead?.put(this.#scope, id, change)
    void writer.write(change)
  }

  /** Marks changes as written by the document leader. */
  confirm(changes: readonly LocalChange[]): void {
    this.#written(this.#state, changes)
  }

  #written(state: ReplicaState<S>, changes: readonly LocalChange[]): void {
    this.dropWrittenAhead(changes)
    for (const change of changes) if (change.state === 'made') change.state = 'written'
    if (state === this.#state) {
      if (this.isEntering) this.#emitReplaced()
      else if (changes.length > 0) for (const observer of this.observers) observer.written(changes)
      state.remote?.send()
    }
    this.#options.onStatus()
  }

  dropWrittenAhead(changes: readonly LocalChange[]): void {
    const { id, context } = this.#options
    for (const change of changes) context.writeAhead?.drop(this.#scope, id, change)
  }

  /**
   * Applies a change from another tab as if it were local. Returns false, without changing anything, if a dependency is
   * missing. Throws `CoreError`.
   */
  take(bytes: Uint8Array, options?: ApplyOptions): boolean {
    const { doc } = this.#state
    const record = readChangeRecord(bytes)
    const { actor, first, length, deps } = record.header
    const isKnown = (): boolean => doc.known(actor) >= first + length - 1
    if (isKnown()) return true
    // Check dependencies first: a change that is buffered and applied later would never be queued for sending.
    if (doc.known(actor) < first - 1 || deps.some((dep) => doc.known(dep.actor) < dep.counter)) return false
    this.#isTaking = true
    try {
      applyRecords(doc, [record], options)
    } finally {
      this.#isTaking = false
    }
    return isKnown()
  }

  /** Applies write-ahead changes left by closed pages. Those with missing dependencies are retried after each write. */
  takeLeftBehind(left: readonly Uint8Array[] = []): void {
    const all = [...this.left, ...left]
    this.left = all.filter((bytes) => {
      try {
        return this.isEntering || !this.take(bytes)
      } catch (error) {
        // Drop the change: it was made on a document state that has since been replaced.
        if (error instanceof CoreError) return false
        throw error
      }
    })
    if (this.left.length < all.length) this.takeLeftBehind()
  }

  /** Checks that another change is allowed. Throws `CLIENT_READ_ONLY` or `CLIENT_QUEUE_FULL`. */
  requireRoom(pending: number): void {
    if (this.#access && !mayWrite(this.#access)) {
      refuseReadOnly(`role ${this.#access.role} cannot edit: ${this.#access.reason}`)
    }
    const { pendingChangesMax } = this.#options.context.limits
    if (pending < pendingChangesMax) return
    refuse('CLIENT_QUEUE_FULL', `the document already has ${pendingChangesMax} unsynced changes`)
  }

  /** Resolves when the server has stored all local changes made so far. */
  async saved(): Promise<void> {
    const { refusal, pending } = this.#state
    if (refusal && pending.length > 0) throw refusedError(refusal)
    return this.waiters.until(this.own.at(-1)?.order)
  }

  /** Switches to a new state. `isWritten` indicates whether it is already in the storage. */
  enter(state: ReplicaState<S>, isWritten = true): void {
    const before = this.#state
    const names = new Set(state.pending.map(nameOf))
    before.unsubscribe()
    this.#state = state
    this.#source = this.#sourceOf(state)
    this.#before = before
    this.#options.onChange(
      RESET,
      before.pending.filter((change) => !names.has(nameOf(change))),
    )
    this.#options.onStatus()
    if (isWritten || names.size === 0) this.#emitReplaced()
  }

  #emitReplaced(): void {
    const before = this.#before
    this.#before = undefined
    if (before) for (const observer of this.observers) observer.replaced(this.#state, before)
  }

  /** Whether a replacement state is still being written. Other tabs are notified only afterwards. */
  get isEntering(): boolean {
    return this.#before !== undefined
  }

  /**
   * Replaces the state in memory immediately. Resolves once it is stored; none of its changes are sent before that.
   * @param remote the server subscription, if it carries over to the new state.
   */
  async replace(rebuilt: RebuiltState<S>, remote?: RemoteDocument): Promise<void> {
    const { doc, actor, base, pending, position, parked } = rebuilt
    const before = this.#state.pending
    const state = Object.assign(this.begin(doc, actor, pending), { synced: base.length > 0, position, remote })
    const log = this.#log
    this.enter(state, false)
    const record = { actor: actor.id, stored: 0, former: [], timed: true }
    if (!log) this.#written(state, state.pending)
    else await log.replace({ base, pending: [...state.pending], position, record, parked })
    this.dropWrittenAhead(before)
  }

  /** Rewrites the document and all its parked edits to a new storage, after the previous one was lost. */
  async move(storage: OpenStorage, parked: readonly ParkedEdit[]): Promise<void> {
    const { doc, pending, remote } = this.#state
    const base = baseOf(this.#state) ?? wholeParts(doc)
    await this.#log?.move(storage, { base, pending: [...pending], position: remote?.position, parked })
  }

  /** Called on each new connection. `last` is the highest counter that the server has stored for this actor. */
  onKnown(last: number): void {
    const { actor, pending } = this.#state
    this.#drop(pending.filter((change) => change.actor === actor.id && change.last <= last))
    if (last > 0) this.#state.synced = true
    if (this.hasSeenServer) return
    this.hasSeenServer = true
    this.#options.onStatus()
  }

  /** Records author names reported by the server. */
  onAuthors(authors: readonly AuthorName[]): void {
    this.authors.add(authors)
    for (const observer of this.observers) observer.named(authors)
  }

  /** Removes changes that the server has acknowledged from the pending list. */
  onStored(names: ReadonlySet<string>): void {
    const state = this.#state
    this.#drop(state.pending.filter((change) => names.has(nameOf(change))))
    if (!state.refusal || state.pending.length > 0) return
    // The refused changes were accepted after all, because other clients sent their dependencies.
    state.refusal = undefined
    this.#options.onStatus()
  }

  #drop(stored: readonly LocalChange[]): void {
    if (stored.length === 0) return
    const state = this.#state
    const done = new Set(stored)
    const isFirst = !state.synced
    state.synced = true
    state.pending = state.pending.filter((change) => !done.has(change))
    const storedAtMs = this.#options.context.host.nowMs()
    this.storedAtMs = storedAtMs
    this.waiters.settle(this.own[0]?.order)
    for (const observer of this.observers) observer.stored(new Set(stored.map(nameOf)))
    const log = this.#log
    log?.mark({ storedAtMs, ...withStored(log.record, state.actor.id, stored) })
    // Save the record right after the first sync, or the changes could be replayed into a later incarnation as unsent.
    if (isFirst) void log?.save()
    this.#options.onStatus()
  }

  /** Stores an update from the server after it has been applied. */
  onUpdate(payload: Uint8Array, position: Position): void {
    this.#state.synced = true
    for (const observer of this.observers) observer.received(payload)
    this.#writeUpdate(payload.slice(), position)
  }

  #writeUpdate(update: Uint8Array, position: Position | undefined): void {
    const writer = this.behind ?? this.#log
    writer?.receive(update, position)
  }
}
