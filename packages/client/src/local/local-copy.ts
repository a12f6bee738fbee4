/**
 * The local copy of a document: its current state, its pending changes, and their persistence. A change is stored
 * before it is sent, unless the storage is full. Updates from the server go into the same log.
 */

import {
  type Actor,
  type ChangeRecord,
  type FieldSpecs,
  readChangeRecord,
  type Schema,
  type Seed,
  type TypeTable,
} from '@joinery/core'
import {
  ANY_LEVEL,
  atLevel,
  BareDoc,
  hasUnknownTypes,
  levelOf,
  needsRepair,
  resumeDoc,
  schemaLevel,
  showsOnlySeed,
  usesSeeds,
} from '@joinery/core/internal'
import type { RandomBytes } from '@joinery/core/system'
import type { AccessState, NewEntry, Position } from '@joinery/sync'
import type { BareRemote } from '@joinery/sync/internal'
import { drawActor, randomName } from '../common/host.ts'
import { refusedError } from '../common/refused-error.ts'
import { ChangeAuthors } from './change-authors.ts'
import type { DocumentTabs } from './document-tabs.ts'
import type { ReplicaExtension } from './extension.ts'
import type { LogWriter } from './log-writer.ts'
import { mayWrite } from './may-write.ts'
import { beginsWithSeed, isStandIn, type LocalChange, localChange, nameOf, unwritten } from './pending-changes.ts'
import type { DocFacts, StashedEdit } from './records.ts'
import { makeRepair } from './repairs.ts'
import { baseSnapshotOf, type RebuiltState, type ReplicaState } from './replica-state.ts'
import type { Timing } from './retry.ts'
import { SaveWaiters } from './save-waiters.ts'
import type { WriteAhead } from './storage-provider.ts'
import { writePosition } from './stored-log.ts'
import type { LiveDocEvent } from './types.ts'
import { isOfNode } from './unsent.ts'

const RESET: LiveDocEvent = { origin: 'reset', patches: [] }

/** What a local copy uses of its client. */
interface CopyContext extends Timing {
  readonly nodeId: string
  readonly randomBytes?: RandomBytes | undefined
  /** The estimate of the server's time, which stamps the changes. */
  readonly clock: { readonly nowMs: () => number }
  readonly writeAhead: WriteAhead | undefined
}

export interface CopyOptions<S extends FieldSpecs> {
  readonly id: string
  readonly schema: Schema<S>
  readonly types: TypeTable | undefined
  readonly seed: Seed | undefined
  /** Appended to the incarnation id of a locally created document, to mark the migrations that it can skip. */
  readonly incarnationSuffix?: string
  /** Set if `schema` is only a stand-in. The replica then sends what is stored, and sets no edits aside. */
  readonly schemaless?: {
    /** Throws a `CoreError` to keep changes that may have another seed from merging with a stored document. */
    beforeMerge?(there: Pick<BareDoc, 'version'>, changes: readonly Pick<LocalChange, 'actor'>[]): void
  }
  readonly context: CopyContext
  /** @param gone local changes that the new state no longer contains. */
  readonly onChange: (event: LiveDocEvent, gone?: readonly LocalChange[]) => void
  readonly onStatus: () => void
}

/** Observes the local copy of a document. */
interface CopyObserver<S extends FieldSpecs> {
  /** Called when changes have been written, received or acknowledged. */
  changed(): void
  /** Called once a replacement state has been written, by this tab or another. */
  replaced(state: ReplicaState<S>, before: ReplicaState<S>): void
}

export class LocalCopy<S extends FieldSpecs> {
  readonly waiters: SaveWaiters = new SaveWaiters()
  readonly authors: ChangeAuthors = new ChangeAuthors()
  readonly #options: CopyOptions<S>
  declare seed: Seed | undefined
  declare state: ReplicaState<S>
  declare tabs?: DocumentTabs | undefined
  /** Undefined if there is no storage. */
  log: LogWriter | undefined
  /** The storage scope that the document was loaded from. */
  #scope = ''
  /** The state that the stored log describes. It is an earlier one while a replacement is being written. */
  declare logged: ReplicaState<S>
  #seeded: readonly LocalChange[] = []
  /** Adds the next change to the pending ones, although it was made elsewhere. See `take`. */
  declare taking?: ((record: ChangeRecord) => void) | undefined
  #made = 0
  declare extension?: ReplicaExtension | undefined
  /** Pending changes that count as written, although the storage had no space for them. See `sendAhead`. */
  readonly ahead: Set<LocalChange> = new Set()
  /** Whether new changes are sent without being stored first. Never set during a round of the log. */
  isAhead = false
  declare observer?: CopyObserver<S>
  /** Gets the edits of content that somebody has deleted permanently. */
  declare onVoided?: (edits: readonly StashedEdit[]) => void
  /** The `order` of the last repair. */
  #repairOrder = 0
  storedAtMs: number | undefined
  /** Whether this device has ever received the server's copy, or learned that there is none. */
  hasSeenServer = false
  /** This device's permissions, or undefined until the server has reported them. */
  access: AccessState | undefined

  constructor(options: CopyOptions<S>) {
    this.#options = options
    this.seed = options.seed
    const actor = this.drawActor()
    this.state = this.begin(this.blank(actor), actor, [])
    this.logged = this.state
  }

  /** The pending changes without the provisional ones of other devices. */
  get own(): readonly LocalChange[] {
    if (this.extension) return this.extension.own
    const { pending } = this.state
    return this.log?.record.provisional ? pending.filter((change) => !this.isProvisional(change)) : pending
  }

  /** The last pending changes in the log that began with a seed. Edits of other tabs may still depend on them. */
  get seeded(): readonly LocalChange[] {
    return beginsWithSeed(this.logged.pending) ? this.logged.pending : this.#seeded
  }

  /** In a storage that has never had provisional changes, those of other nodes were copied or imported. */
  isProvisional({ actor }: LocalChange): boolean {
    return !!(this.extension ?? this.log?.record.provisional) && !isOfNode(actor, this.#options.context.nodeId)
  }

  /** Whether users know a pending change as an edit of this device. */
  isEdit(change: LocalChange): boolean {
    return !isStandIn(change) && !this.isProvisional(change)
  }

  /** Records the permissions reported by the server. */
  permit(access: AccessState): void {
    // The server repeats the permissions on every connection, usually unchanged.
    if (JSON.stringify(access) === JSON.stringify(this.access)) return
    const isNews = this.access !== undefined || access.fields.length > 0 || !mayWrite(access)
    this.access = access
    this.log?.mark({ access })
    // Save now, or a reload would restore the old permissions and accept edits that the server refuses.
    if (isNews) void this.log?.save()
    this.#repairSoon()
    this.#options.onStatus()
  }

  /**
   * @param id an actor to continue, unless another release of the application has used it.
   * @param repeated the edits that it is to make again. They keep their level, since they still have to be converted.
   */
  drawActor(id?: Actor['id'], repeated: readonly LocalChange[] = []): Actor {
    const { context, schema, schemaless } = this.#options
    const actor = drawActor(context.nodeId, context.clock.nowMs, context.randomBytes)
    const own = schemaless ? ANY_LEVEL : schemaLevel(schema)
    const level = repeated.reduce((least, edit) => Math.min(least, levelOf(edit.actor)), own)
    return { ...actor, id: id && (schemaless || levelOf(id) === level) ? id : atLevel(actor.id, level) }
  }

  get schema(): Schema<S> {
    return this.#options.schema
  }

  get types(): CopyOptions<S>['types'] {
    return this.#options.types
  }

  get schemaless(): CopyOptions<S>['schemaless'] {
    return this.#options.schemaless
  }

  drawName(): string {
    return randomName(this.#options.context.randomBytes)
  }

  /** Creates an empty document. The incarnation is random by default. */
  empty(actor: Actor, incarnation: string = this.drawName() + (this.#options.incarnationSuffix ?? '')): BareDoc<S> {
    const { schema, types } = this.#options
    return new BareDoc<S>({
      actor,
      incarnation,
      schema,
      copies: true,
      keepUnknownTypes: true,
      ...(types && { types }),
    })
  }

  /** Creates a document that is empty except for the seed. */
  blank(actor: Actor, incarnation?: string): BareDoc<S> {
    const doc = this.empty(actor, incarnation)
    if (usesSeeds && this.seed) doc.apply(this.seed.change(doc.incarnation))
    return doc
  }

  /** Without parts, returns a blank document of the given incarnation. */
  load(parts: readonly Uint8Array[], actor: Actor, incarnation?: string): BareDoc<S> {
    return parts.length > 0 ? resumeDoc(this.empty(actor, ''), parts) : this.blank(actor, incarnation)
  }

  /** Starts writing to a storage. */
  attach(log: LogWriter, scope: string): void {
    this.#scope = scope
    this.log = log
  }

  /** Takes over what an earlier page or another tab has learned from the server. */
  hear({ storedAtMs = this.storedAtMs, access }: DocFacts): void {
    this.storedAtMs = storedAtMs
    const isOwnNewer = this.state.remote?.handle || this.state.refusal
    if (access && !isOwnNewer && JSON.stringify(access) !== JSON.stringify(this.access)) this.access = access
  }

  /** Switches to a state that was built from the stored `parts`. */
  resume(state: ReplicaState<S>, parts: readonly Uint8Array[]): void {
    this.hasSeenServer ||= state.synced
    this.#writeAhead(state)
    this.enter(state)
    this.extension?.resume(parts)
    this.#repairSoon()
    this.waiters.settle(this.own[0]?.order)
  }

  #writeAhead({ pending }: ReplicaState<S>): void {
    const { id, context } = this.#options
    for (const change of unwritten(pending)) context.writeAhead?.put(this.#scope, id, change)
  }

  snapshot(): NewEntry | undefined {
    const { state } = this
    const [change] = baseSnapshotOf(state) ?? []
    return change && { change, attributes: writePosition((state.remote ?? state).position) }
  }

  /** Publishes the device's presence. */
  present(state: Uint8Array): void {
    this.state.remote?.present(state)
    this.extension?.present(state)
  }

  nextOrder(): number {
    this.#made += 1
    return this.#made
  }

  begin(doc: BareDoc<S>, actor: Actor, pending: LocalChange[]): ReplicaState<S> {
    const state: ReplicaState<S> = {
      doc,
      actor,
      pending,
      seed: usesSeeds && pending.length === 0 ? this.#seedOf(doc) : undefined,
      synced: false,
      position: undefined,
      remote: undefined,
      refusal: undefined,
      unsubscribe: doc.subscribe(({ origin, header, record, patches }) => {
        // Queue the change before notifying listeners, since their own changes would depend on it.
        if (record && this.taking) this.taking(record)
        else if (record && origin === 'local') this.add(state, record)
        // Clear the seed, which the author of this change is responsible for sending.
        state.seed = undefined
        this.#options.onChange({ origin, patches, ...(header && { change: this.authors.describe(header) }) })
        this.#options.onStatus()
      }),
    }
    return state
  }

  /** Returns the seed change if the document contains nothing else. */
  #seedOf(doc: BareDoc<S>): Uint8Array | undefined {
    const seed = this.seed
    return seed && doc.known(seed.actor) > 0 && showsOnlySeed(doc) ? seed.change(doc.incarnation) : undefined
  }

  /** Shows a seed in a document that was opened without one, provided that it is empty. */
  showSeed(seed: Seed): void {
    if (!usesSeeds) return
    this.seed = seed
    const state = this.state
    if (state.doc.version().size > 0) return
    state.doc.apply(seed.change(state.doc.incarnation))
    state.seed = this.#seedOf(state.doc)
  }

  add(state: ReplicaState<S>, record: ChangeRecord): void {
    const { id, context } = this.#options
    const { seed } = state
    state.seed = undefined
    // The seed becomes an ordinary pending change with the first edit.
    if (usesSeeds && seed) this.add(state, readChangeRecord(seed))
    const change = localChange(record, this.nextOrder(), 'made')
    state.pending.push(change)
    if (this.log) {
      context.writeAhead?.put(this.#scope, id, change)
      void this.log.write()
      if (this.isAhead) this.sendAhead()
    } else this.written(state, [change])
  }

  /**
   * Sends the unwritten changes, and queues them for the log in their order among the server's updates. The caller has
   * made sure that no later visit continues their actor.
   */
  sendAhead(): void {
    const { state, log } = this
    this.isAhead = true
    for (const change of unwritten(state.pending)) {
      this.ahead.add(change)
      change.state = 'written'
      log?.defer(change, () => this.written(state, [change]))
    }
    this.written(state, [])
  }

  /** Ends the pause after a write has found the storage full, for work that only a round can do. */
  retryNow(): void {
    if (this.isAhead) this.log?.loop.wake?.()
    this.isAhead = false
  }

  written(state: ReplicaState<S>, changes: readonly LocalChange[]): void {
    this.dropWrittenAhead(changes)
    for (const change of changes) {
      this.ahead.delete(change)
      if (change.state === 'made') change.state = 'written'
    }
    this.observer?.changed()
    if (state === this.state) state.remote?.send()
    this.#options.onStatus()
  }

  dropWrittenAhead(changes: readonly LocalChange[]): void {
    const { id, context } = this.#options
    if (this.log) for (const change of changes) context.writeAhead?.drop(this.#scope, id, change)
  }

  /** Switches to a new state. `isWritten` indicates whether it is already in the storage. */
  enter(state: ReplicaState<S>, isWritten = true): void {
    const before = this.state
    const names = new Set(state.pending.map(nameOf))
    before.unsubscribe()
    this.state = state
    this.tabs?.enter()
    if (isWritten) this.#onLogged(state)
    this.#options.onChange(
      RESET,
      before.pending.filter((change) => !names.has(nameOf(change))),
    )
    this.#options.onStatus()
  }

  #onLogged(state: ReplicaState<S>): void {
    const before = this.logged
    this.#seeded = this.seeded
    this.logged = state
    this.ahead.clear()
    this.observer?.replaced(state, before)
  }

  /**
   * Replaces the state in memory immediately. None of its changes are sent before it is stored. Resolves to true then,
   * or to false if it was given up because another tab had changed the document first.
   * @param remote the server subscription, if it carries over to the new state.
   */
  async replace(rebuilt: RebuiltState<S>, remote?: BareRemote): Promise<boolean> {
    const { doc, actor, base, pending, position, stashed } = rebuilt
    const before = this.state.pending
    const state = Object.assign(this.begin(doc, actor, pending), { synced: base.length > 0, position, remote })
    const log = this.log
    let isWritten = !log
    const onWritten = (): void => {
      isWritten = true
      // If the page closed now, the next one would recover the replaced edits.
      this.dropWrittenAhead([...this.logged.pending, ...before])
      this.#onLogged(state)
    }
    const queued = new Promise<void>((resolve) => {
      const onQueued = (): void => {
        onWritten()
        this.#writeAhead(state)
        resolve()
      }
      log?.restart({
        base,
        pending: [...pending],
        replaced: [...this.logged.pending, ...before],
        position,
        stashed,
        onWritten,
        onQueued,
      })
    })
    this.retryNow()
    this.enter(state, isWritten)
    if (log) await Promise.race([log.write(), queued])
    else this.written(state, state.pending)
    return isWritten
  }

  /** Called on each new connection. `last` is the highest counter that the server has stored for this actor. */
  onKnown(last: number): void {
    const { actor, pending } = this.state
    this.#drop(pending.filter((change) => change.actor === actor.id && change.last <= last))
    if (last > 0) this.state.synced = true
    if (this.hasSeenServer) return
    this.hasSeenServer = true
    this.#options.onStatus()
  }

  /** Removes changes that the server has acknowledged from the pending list. */
  onStored(names: ReadonlySet<string>): void {
    const state = this.state
    this.#drop(state.pending.filter((change) => names.has(nameOf(change))))
    if (!state.refusal || state.pending.length > 0) return
    // The refused changes were accepted after all, because other clients sent their dependencies.
    state.refusal = undefined
    this.#options.onStatus()
  }

  #drop(stored: readonly LocalChange[]): void {
    if (stored.length === 0) return
    const state = this.state
    const done = new Set(stored)
    const isFirst = !state.synced
    state.synced = true
    state.pending = state.pending.filter((change) => !done.has(change))
    this.dropWrittenAhead(stored.filter((change) => this.ahead.delete(change)))
    const storedAtMs = this.#options.context.host.nowMs()
    this.storedAtMs = storedAtMs
    this.waiters.settle(this.own[0]?.order)
    this.observer?.changed()
    const log = this.log
    log?.mark({ storedAtMs }, stored)
    // Save the record right after the first sync, or the changes could be replayed into a later incarnation as unsent.
    if (isFirst) void log?.save()
    this.#repairSoon()
    this.#options.onStatus()
  }

  /** Stores an update from the server after it has been applied. */
  onUpdate(payload: Uint8Array, position: Position): void {
    this.state.synced = true
    this.observer?.changed()
    this.log?.receive(payload.slice(), position)
    this.#repairSoon()
  }

  get #isRepairDue(): boolean {
    const { doc, pending } = this.state
    if (!needsRepair(doc, pending.length === 0) || (this.access && !mayWrite(this.access))) return false
    // A log with unknown types is not compacted, so a replica with the schema finds the repair due when it loads.
    return !(this.#options.schemaless && hasUnknownTypes(doc))
  }

  #repairSoon(): void {
    if (!this.#isRepairDue) return
    if (this.log) void this.log.write()
    else this.repair()
    this.retryNow()
  }

  /** Called at the start of a write, so that a repair is stored with the purge, and only one tab makes it. */
  repair(): void {
    if (!this.#isRepairDue) return
    const { doc, pending } = this.state
    const made = this.#made
    const { voided } = makeRepair(doc, pending.length === 0)
    if (this.#made > made) this.#repairOrder = made + 1
    if (voided.length > 0) this.onVoided?.(voided)
  }

  /** Makes `repaired` wait for the last change, which completes earlier ones. */
  awaitLast(): void {
    this.#repairOrder = this.#made
  }

  /** Resolves when the server has the content that this device had to write again. */
  async repaired(nextRound: () => Promise<void> | undefined): Promise<void> {
    if (this.#isRepairDue) await nextRound()
    const order = this.own.find((change) => change.order === this.#repairOrder)?.order
    if (order && this.state.refusal) throw refusedError(this.state.refusal)
    await this.waiters.until(order)
  }
}
