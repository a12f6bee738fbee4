/**
 * The copy of a document on this device: its present state, the list of changes that the server has not stored, and their way into the storage.
 * A change is written before it is sent, except in a burst (`WriteBehind`); what comes from the server is written beside it.
 */
import {
  type Actor,
  CoreError,
  type FieldSpecs,
  openChange,
  type Schema,
  SchemaDoc,
  type Seed,
  type TypeTable,
  VersionVector,
} from '@joinery/core'
import { refuse, refuseReadOnly } from '@joinery/http-client/common'
import type { AccessState, AuthorName, Position, RemoteDocument } from '@joinery/sync'
import { mayWrite } from '../access.ts'
import { ChangeAuthors } from '../change-authors.ts'
import type { ReplicaOptions } from '../context.ts'
import type { LiveDocEvent } from '../document-types.ts'
import { drawActor, randomName } from '../host.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { OpenStorage } from '../storage-provider.ts'
import { lackingIn, withLeft } from './left-behind.ts'
import { isSynced, type LoadedReplica, noteOpening } from './load.ts'
import type { LogWriter } from './log-writer.ts'
import { type LocalChange, localChange, nameOf, unwritten } from './pending-changes.ts'
import { type ParkedEdit, withStored } from './records.ts'
import { baseOf, type RebuiltState, type ReplicaState, showsOnlySeed } from './replica-state.ts'
import { SaveWaiters } from './save-waiters.ts'
import type { LogSource } from './stored-document.ts'
import { writePosition } from './stored-log.ts'
import { joinPending, unstoredUpdates } from './take-over.ts'
import type { WriteBehind } from './write-behind.ts'

/** Writes changes where another tab keeps the document. */
export interface PersistenceDelegate {
  /** Edits of an earlier state that are not written yet. */
  readonly parkedCount: number
  write(change: LocalChange): void
}

/** Hears what becomes of the copy, to tell other tabs. */
export interface CopyObserver<S extends FieldSpecs> {
  /** Whether another tab has the document open. */
  isShared(): boolean
  written(changes: readonly LocalChange[]): void
  received(payload: Uint8Array): void
  stored(names: ReadonlySet<string>): void
  named(authors: readonly AuthorName[]): void
  /** Another state replaced the one before, and is written. */
  replaced(state: ReplicaState<S>, before: ReplicaState<S>): void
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
  /** Where the storage has the document. */
  #found: string | undefined
  /** The state before, until the present one is written. */
  #before: ReplicaState<S> | undefined
  /** Changes that pages left behind, and that depend on changes of another tab or of the server that are not here yet. */
  left: readonly Uint8Array[] = []
  /** Whether the change that is being applied was made in another tab. */
  #isTaking = false
  #made = 0
  delegate: PersistenceDelegate | undefined
  /** In pages, decides when the log is written. */
  behind: WriteBehind<S> | undefined
  observer: CopyObserver<S> | undefined
  /** Set by the replica that writes the copy to the storage. A page can show the copy before it has that code. */
  LogWriter: typeof LogWriter | undefined
  storedAtMs: number | undefined
  /** Whether what the server has was ever here, or it had nothing. */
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

  get seed(): Seed | undefined {
    return this.#seed
  }

  /** What the server lets this device do; undefined before it said so. */
  get access(): AccessState | undefined {
    return this.#access
  }

  /** Keeps what the server said. */
  permit(access: AccessState): void {
    // Most documents forbid nothing, and say so over each connection.
    if (JSON.stringify(access) === JSON.stringify(this.#access)) return
    const isNews = this.#access !== undefined || access.fields.length > 0 || !mayWrite(access)
    this.#access = access
    this.#log?.mark({ access })
    // Otherwise a reload would bring back the former rights, and take edits that the server refuses.
    if (isNews) void this.#log?.save()
    this.#options.onStatus()
  }

  /** Another person may use the device by now. */
  get #scope(): string {
    return this.#found ?? this.#options.context.scope
  }

  /** Undefined where there is no storage, or another tab writes to it. */
  get log(): LogWriter | undefined {
    return this.#log
  }

  /** Changes made here that would be lost with this process. */
  get undurable(): number {
    return unwritten(this.#state.pending).length + (this.delegate?.parkedCount ?? 0) + (this.behind?.ahead.size ?? 0)
  }

  drawActor(id?: Actor['id']): Actor {
    const { nodeId, clock, randomBytes } = this.#options.context
    const actor = drawActor(nodeId, clock.nowMs, randomBytes)
    return id === undefined ? actor : { ...actor, id }
  }

  get schema(): Schema<S> {
    return this.#options.schema
  }

  drawName(): string {
    return randomName(this.#options.context.randomBytes)
  }

  /** A document that nobody has written in, of an incarnation of its own unless one is named. */
  blank(actor: Actor, incarnation: string = this.drawName() + (this.#options.incarnationSuffix ?? '')): SchemaDoc<S> {
    const doc = new SchemaDoc<S>({ ...this.#docOptions(actor), incarnation })
    if (this.#seed !== undefined) doc.apply(this.#seed.change(incarnation))
    return doc
  }

  load(parts: readonly Uint8Array[], actor: Actor): SchemaDoc<S> {
    return SchemaDoc.load<S>(parts, this.#docOptions(actor))
  }

  #docOptions(actor: Actor): { actor: Actor; schema: Schema<S>; copies: true; types?: TypeTable } {
    const { schema, types } = this.#options
    return { actor, schema, copies: true, ...(types && { types }) }
  }

  /** Goes on with what the storage has. */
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
    const { id, context } = this.#options
    for (const change of lackingIn(undefined, leftBehind)) {
      if (!lacking.some(({ bytes }) => bytes === change.bytes)) context.writeAhead?.drop(this.#scope, id, change)
    }
  }

  /**
   * Goes on with what the storage has and what is here: the tab that wrote to the storage is gone, or there was none. Answers false where the
   * storage has another state, which is to replace this one.
   * @param version what the storage has, if all of that is known to be here.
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
    const updates = state.seed === undefined ? unstoredUpdates(state, known) : undefined
    if (updates !== undefined || isSynced(loaded)) state.synced = true
    this.hasSeenServer ||= state.synced
    const made = unwritten(state.pending)
    state.pending = joinPending(state, pending)
    this.#open(loaded)
    if (updates !== undefined) this.#writeUpdate(updates, undefined)
    this.#written(
      state,
      made.filter((change) => change.state !== 'made'),
    )
    this.takeLeftBehind(leftBehind)
    this.behind?.recover()
    void this.#log?.write()
    return true
  }

  #open({ log, found, scope }: LoadedReplica): void {
    this.#found = scope
    if (this.LogWriter === undefined) return
    const { id, context, onStatus } = this.#options
    const { host, limits, onStorageError: onError } = context
    this.delegate = undefined
    this.#log = new this.LogWriter({ tenant: scope, id, host, limits, onError, source: () => this.#source }, log)
    this.behind = context.writeAhead?.writeBehind?.(scope, id, { copy: this, log: this.#log, context, onStatus })
    noteOpening(this.#log, found)
  }

  #sourceOf(state: ReplicaState<S>): LogSource {
    return {
      incarnation: state.doc.incarnation,
      get pending() {
        return state.pending
      },
      snapshot() {
        const [change] = baseOf(state) ?? []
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
      unsubscribe: doc.subscribe(({ origin, header, bytes, patches }) => {
        // Before listeners are called: what they change depends on it.
        if ((origin === 'local' || this.#isTaking) && bytes !== undefined) this.#add(state, bytes)
        this.#isTaking = false
        // Whoever has changed it has sent the seed, or will.
        state.seed = undefined
        this.#options.onChange({ origin, patches, ...(header && { change: this.authors.describe(header) }) })
        this.#options.onStatus()
      }),
    }
    return state
  }

  /** The seed, where the document has nothing else. */
  #seedOf(doc: SchemaDoc<S>): Uint8Array | undefined {
    const seed = this.#seed
    const isShown = seed !== undefined && doc.known(seed.actor) > 0 && showsOnlySeed(doc)
    return isShown ? seed.change(doc.incarnation) : undefined
  }

  /** Shows a seed in a document that was opened without one, unless something is there. */
  sow(seed: Seed): void {
    this.#seed = seed
    const state = this.#state
    if (state.doc.version().size > 0) return
    state.doc.apply(seed.change(state.doc.incarnation))
    state.seed = this.#seedOf(state.doc)
  }

  /** From now on the seed is a change like others. */
  plant(state: ReplicaState<S> = this.#state): void {
    const { seed } = state
    state.seed = undefined
    if (seed !== undefined) this.#add(state, seed)
  }

  #add(state: ReplicaState<S>, bytes: Uint8Array): void {
    if (state.seed !== undefined) this.plant(state)
    const change = localChange(bytes, this.#nextOrder(), 'made')
    state.pending.push(change)
    this.#write(change)
  }

  #write(change: LocalChange): void {
    const { id, context } = this.#options
    const writer = this.behind ?? this.#log ?? this.delegate
    if (writer === undefined) {
      this.#written(this.#state, [change])
      return
    }
    if (writer !== this.behind) context.writeAhead?.put(this.#scope, id, change)
    void writer.write(change)
  }

  /** The tab that writes for this one has written these. */
  confirm(changes: readonly LocalChange[]): void {
    this.#written(this.#state, changes)
  }

  #written(state: ReplicaState<S>, changes: readonly LocalChange[]): void {
    this.dropWrittenAhead(changes)
    for (const change of changes) if (change.state === 'made') change.state = 'written'
    if (state === this.#state) {
      if (this.isEntering) this.#tellReplaced()
      else if (changes.length > 0) this.observer?.written(changes)
      state.remote?.send()
    }
    this.#options.onStatus()
  }

  dropWrittenAhead(changes: readonly LocalChange[]): void {
    const { id, context } = this.#options
    for (const change of changes) context.writeAhead?.drop(this.#scope, id, change)
  }

  /**
   * Takes a change that was made in another tab as if it had been made here. Returns false, with nothing changed, if it
   * depends on a change that is not here. Throws `CoreError`.
   */
  take(bytes: Uint8Array): boolean {
    const { doc } = this.#state
    const { actor, first, length, deps } = openChange(bytes).header
    const isKnown = (): boolean => doc.known(actor) >= first + length - 1
    if (isKnown()) return true
    // The document would buffer it and apply it later by itself. It would never be pending, so never be sent.
    if (doc.known(actor) < first - 1 || deps.some((dep) => doc.known(dep.actor) < dep.counter)) return false
    this.#isTaking = true
    try {
      doc.apply(bytes)
    } finally {
      this.#isTaking = false
    }
    return isKnown()
  }

  /** Takes what pages left behind when they ended. Changes whose dependencies are missing are tried after each write. */
  takeLeftBehind(left: readonly Uint8Array[] = []): void {
    const all = [...this.left, ...left]
    this.left = all.filter((bytes) => {
      try {
        return this.isEntering || !this.take(bytes)
      } catch (error) {
        // It belongs to a state that is gone.
        if (error instanceof CoreError) return false
        throw error
      }
    })
    if (this.left.length < all.length) this.takeLeftBehind()
  }

  /** Throws `CLIENT_READ_ONLY`, `CLIENT_QUEUE_FULL`. */
  requireRoom(pending: number): void {
    if (this.#access !== undefined && !mayWrite(this.#access)) {
      refuseReadOnly(`the role is ${this.#access.role}: ${this.#access.reason}`)
    }
    const { pendingChangesMax } = this.#options.context.limits
    if (pending < pendingChangesMax) return
    refuse('CLIENT_QUEUE_FULL', `${pendingChangesMax} changes of this document wait for the server`)
  }

  /** Resolves when everything that was changed here until now is stored at the server. */
  async saved(): Promise<void> {
    const { refusal, pending } = this.#state
    if (refusal !== undefined && pending.length > 0) throw refusedError(refusal)
    return this.waiters.until(pending.at(-1)?.order)
  }

  /** Another state replaces the present one. @param isWritten whether the storage has it already. */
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
    if (isWritten || names.size === 0) this.#tellReplaced()
  }

  #tellReplaced(): void {
    const before = this.#before
    this.#before = undefined
    if (before !== undefined) this.observer?.replaced(this.#state, before)
  }

  /** Whether the present state replaced another and is not written yet: other tabs hear of it when it is. */
  get isEntering(): boolean {
    return this.#before !== undefined
  }

  /**
   * Replaces the state, here at once. Resolves when the storage has it, which is before anything of it is sent.
   * @param remote the document at the server, where that goes on with the new state.
   */
  async replace(rebuilt: RebuiltState<S>, remote?: RemoteDocument): Promise<void> {
    const { doc, actor, base, pending, position, parked } = rebuilt
    const before = this.#state.pending
    const state = Object.assign(this.begin(doc, actor, pending), { synced: base.length > 0, position, remote })
    const log = this.#log
    this.enter(state, false)
    const record = { actor: actor.id, stored: 0, former: [], timed: true }
    if (log === undefined) this.#written(state, state.pending)
    else await log.replace({ base, pending: [...state.pending], position, record, parked })
    this.dropWrittenAhead(before)
  }

  /** Goes on in another storage, because the one before was taken away. @param parked all parked edits. */
  async move(storage: OpenStorage, parked: readonly ParkedEdit[]): Promise<void> {
    const { doc, pending, remote } = this.#state
    const base = baseOf(this.#state) ?? [doc.snapshot()]
    await this.#log?.move(storage, { base, pending: [...pending], position: remote?.position, parked })
  }

  /** The server said over a new connection how much of the actor's changes it has. */
  known(last: number): void {
    const { actor, pending } = this.#state
    this.#drop(pending.filter((change) => change.actor === actor.id && change.last <= last))
    if (last > 0) this.#state.synced = true
    if (this.hasSeenServer) return
    this.hasSeenServer = true
    this.#options.onStatus()
  }

  /** The server said whose changes are. */
  named(authors: readonly AuthorName[]): void {
    this.authors.add(authors)
    this.observer?.named(authors)
  }

  /** The server has stored these. */
  stored(names: ReadonlySet<string>): void {
    const state = this.#state
    this.#drop(state.pending.filter((change) => names.has(nameOf(change))))
    if (state.refusal === undefined || state.pending.length > 0) return
    // What was refused was taken after all: others have sent what it follows.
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
    this.waiters.settle(state.pending[0]?.order)
    this.observer?.stored(new Set(stored.map(nameOf)))
    const log = this.#log
    log?.mark({ storedAtMs, ...withStored(log.record, state.actor.id, stored) })
    // Without this mark the changes would be written into the next incarnation of the document, whichever that is.
    if (isFirst) void log?.save()
    this.#options.onStatus()
  }

  /** Writes what came from the server and was applied. */
  received(payload: Uint8Array, position: Position): void {
    this.#state.synced = true
    this.observer?.received(payload)
    this.#writeUpdate(payload.slice(), position)
  }

  #writeUpdate(update: Uint8Array, position: Position | undefined): void {
    const writer = this.behind ?? this.#log
    writer?.receive(update, position)
  }
}
