/** A local replica of a document: loaded from storage, edited locally, and subscribed to on the server. */

import type { ChangeNote, FieldSpecs, Seed } from '@joinery/core'
import type { BareDoc, Unsent } from '@joinery/core/internal'
import { explain } from '@joinery/core/internal'
import { refuse, refuseReadOnly } from '@joinery/http-client/common'
import type { AccessState, SessionRefusal } from '@joinery/sync'
import { builtIn, hookOf } from '../common/features.ts'
import { closedError, refusedError } from '../common/refused-error.ts'
import { mayWrite } from '../local/may-write.ts'
import { countEdits, countForPeople, unwritten } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { storageError } from '../local/storage-error.ts'
import type { Discarded, DocReplica, OpenStorage, ServerContact } from '../local/storage-provider.ts'
import { StashedEdits } from '../refusals/stashed-edits.ts'
import type { ReplicaOptions } from './context.ts'
import { Persistence } from './persistence.ts'
import { Reactions } from './reactions.ts'
import type { Recovery, ReplicaHooks, ReplicaParts } from './replica-hooks.ts'
import { Subscription } from './subscription.ts'

// Imported last, because this order of modules compresses better in a bundle.

import { LocalCopy } from '../local/local-copy.ts'

export class Replica<S extends FieldSpecs> implements DocReplica<S> {
  readonly #options: ReplicaOptions<S>
  readonly #copy: LocalCopy<S>
  readonly #stashed: StashedEdits<S>
  readonly #subscription: Subscription<S>
  /** @internal */
  readonly parts: ReplicaParts<S>
  readonly #reactions: Reactions<S>
  #persistence: Persistence<S> | undefined
  #held: string | undefined
  declare readonly recovery: Recovery
  isReady = false
  isClosed = false
  declare readonly loaded: Promise<void>

  constructor(options: ReplicaOptions<S>, features: Iterable<ReplicaHooks>) {
    this.#options = options
    this.#copy = new LocalCopy(options)
    this.#stashed = new StashedEdits(this.#copy)
    this.#copy.onVoided = (edits) => {
      void this.#stashed.stash(edits)
      options.onStatus()
    }
    this.#subscription = new Subscription(options, this.#copy, {
      features,
      stashed: this.#stashed,
      onStatus: () => {
        if (this.isLive) this.onDrained()
        this.#reactions.check()
        options.onStatus()
      },
      onStored: () => {
        this.#reactions.attempts = 0
        this.#held = undefined
      },
      onHeld: (refusal) => {
        // Report only quota errors, since other delays are brief.
        this.#held = refusal.code === 'quota_exceeded' ? refusal.message : undefined
        options.onStatus()
      },
      onAccess: (access) => this.#reactions.onAccess(access),
    })
    const { onStatus } = options
    this.parts = {
      copy: this.#copy,
      stashed: this.#stashed,
      subscription: this.#subscription,
      onStatus,
    }
    this.#reactions = new Reactions(options, this.parts, this)
    this.recovery = builtIn(features, 'recovery')(this.parts, options.context)
    this.#copy.extension = hookOf(features, 'extend')?.(options, this.parts)
    this.loaded = this.#load()
  }

  /** @internal */
  get state(): ReplicaState<S> {
    return this.#copy.state
  }

  get doc(): BareDoc<S> {
    return this.state.doc
  }

  get incarnation(): string | undefined {
    return this.state.synced ? this.doc.incarnation : undefined
  }

  get pending(): number {
    return countEdits(this.#copy.own)
  }

  get unsaved(): number {
    return countForPeople(this.#copy.own)
  }

  get undurable(): number {
    return unwritten(this.#copy.own).length + this.#copy.ahead.size
  }

  get storedAtMs(): number | undefined {
    return this.#copy.storedAtMs
  }

  get refusal(): SessionRefusal | undefined {
    return this.state.refusal
  }

  get held(): string | undefined {
    return this.pending > 0 ? this.#held : undefined
  }

  get access(): AccessState | undefined {
    return this.#copy.access
  }

  get contact(): ServerContact {
    const { refusal, remote } = this.state
    if (this.#copy.hasSeenServer) return 'seen'
    return refusal !== undefined && (remote?.followable === false || this.access?.role === 'none') ? 'refused' : 'none'
  }

  get isLive(): boolean {
    return this.state.remote?.state === 'live'
  }

  showSeed(seed: Seed): void {
    this.#copy.showSeed(seed)
  }

  broadcast(id: string, payload: Uint8Array): void {
    this.state.remote?.broadcast(id, payload)
  }

  present(state: Uint8Array): void {
    const publisher = this.#copy.tabs ?? this.#copy
    publisher.present(state)
  }

  change(mutate: (root: BareDoc<S>['root']) => void, note?: ChangeNote): boolean {
    this.requireWritable()
    return this.doc.change(mutate, note) !== undefined
  }

  requireWritable(): void {
    if (this.isClosed) refuse('CLIENT_CLOSED', explain('the document was closed'))
    if (!this.isReady) refuse('CLIENT_NOT_READY', explain('the document is not loaded yet'))
    const { access } = this
    if (access && !mayWrite(access)) refuseReadOnly(`role ${access.role} cannot edit: ${access.reason}`)
    const { pendingChangesMax } = this.#options.context.limits
    if (this.pending < pendingChangesMax) return
    refuse('CLIENT_QUEUE_FULL', explain(`the document already has ${pendingChangesMax} unsynced changes`))
  }

  async saved(): Promise<void> {
    const { waiters } = this.#copy
    // Wait until the edits that closed pages have left behind are pending or stashed.
    if (this.#persistence?.leftBehind) await this.#persistence.flushOrSend()
    while (this.#persistence?.leftBehind === 'waiting' && !this.isClosed) {
      await waiters.untilWoken()
      await this.#persistence.flushOrSend()
    }
    if (this.isClosed) throw closedError()
    const { refusal, pending } = this.state
    if (refusal && pending.length > 0) throw refusedError(refusal)
    await waiters.until(this.#copy.own.at(-1)?.order)
    await this.#copy.repaired(() => this.#persistence?.flushOrSend())
    // The server has stored a change that edits purged content, and the rest of that change has taken effect.
    waiters.report(this.#stashed.edits.find(({ code }) => code !== 'purged'))
  }

  /** Called when the server has nothing more to send. */
  onDrained(): void {
    this.#persistence?.recover()
    this.#copy.waiters.wake()
  }

  async durable(): Promise<void> {
    await this.loaded
    await this.#copy.log?.flush()
  }

  async unsent(): Promise<Unsent> {
    // The history in memory may have been compacted.
    const history = (await this.#persistence?.readParts()) ?? []
    const outgoing = [...this.#copy.own]
    return { history, edits: outgoing.map(({ bytes }) => bytes), outgoing }
  }

  get refused(): readonly StashedEdit[] {
    return this.#stashed.list
  }

  get refusedCount(): number {
    return this.#stashed.count
  }

  async retry(id?: string): Promise<void> {
    if (id !== undefined) {
      await this.loaded
      if (await this.recovery.retryFirst(id)) return
    }
    this.state.refusal = undefined
    this.#options.onStatus()
    this.#subscription.retry()
    return this.saved()
  }

  async discard(which?: Discarded): Promise<void> {
    await this.loaded
    return this.recovery.discard(which)
  }

  async close(): Promise<void> {
    if (this.isClosed) return
    this.isClosed = true
    this.#reactions.scheduled?.cancel()
    this.state.unsubscribe()
    this.#subscription.end()
    this.#copy.waiters.reject(closedError())
    await this.loaded.catch(() => {
      // Ignore load errors: `doc.ready` reports them, and there is nothing to write.
    })
    await this.#persistence?.log.close()
    this.#copy.tabs?.close()
  }

  async move(storage: OpenStorage): Promise<void> {
    await this.loaded.catch(() => {
      // Ignore load errors: `doc.ready` reports them, and the document has no data for the new storage.
    })
    if (!this.isReady) return
    // Move the document even if it is closed, since it may still have unwritten changes.
    if (!this.isClosed) this.#persistence ??= this.#persist(storage)
    await this.#persistence?.move(storage)
  }

  changeUser(): void {
    this.#subscription.end()
  }

  unstored(): readonly StashedEdit[] {
    if (this.#copy.log) return []
    const reason = { code: 'permission_denied', message: 'not sent before another user signed in' } as const
    return [...this.#stashed.edits, ...this.#stashed.describe(reason)]
  }

  abandon(): void {
    this.#persistence?.log.loop.end('abandoned')
  }

  async #load(): Promise<void> {
    const { context, after } = this.#options
    await after
    const storage = await context.storage()
    this.#persistence = storage && this.#persist(storage)
    await this.#persistence?.load().catch((error: unknown) => Promise.reject(storageError(error)))
    this.isReady = true
    const { firstRead } = this.#options
    if (firstRead && this.pending > 0) void firstRead.then(() => this.state.remote ?? this.#subscribe())
    else this.#subscribe()
  }

  #subscribe(): void {
    if (!this.isClosed && !this.recovery.correctTimes(true)) this.#subscription.begin(this.state)
    this.#options.onStatus()
  }

  #persist(storage: OpenStorage): Persistence<S> {
    return new Persistence(this.#options, storage, this.parts, {
      onMerged: () => this.isReady && this.#subscribe(),
      onDelivered: () => this.state.remote?.refusal && this.#reactions.retrySoon(),
    })
  }

  /** Moves edits from a replaced document state to the `refused` list. Resolves once they are stored. */
  stash(edits: readonly StashedEdit[]): Promise<void> {
    const stashed = this.#stashed.stash(edits)
    this.#options.onStatus()
    return stashed
  }

  onConnection(): void {
    if (!this.isReady || this.isClosed) return
    this.recovery.correctTimes()
    this.#reactions.onConnection()
  }

  askForRole(): void {
    if (!this.isClosed) this.#reactions.askForRole()
  }
}
