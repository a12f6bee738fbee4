/**
 * A local replica of a document: loaded from storage, edited locally, and subscribed to on the server. Refusals that
 * need no decision (a wrong clock, concurrent creation) are resolved automatically; others go to the application.
 */

import type { ChangeNote, FieldSpecs, Seed } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { refuse, refuseReadOnly } from '@joinery/http-client/common'
import { type AccessState, quotaExceeded, SessionRefusal } from '@joinery/sync'
import type { BareRemote } from '@joinery/sync/internal'
import type { ReplicaOptions } from '../client/context.ts'
import { hookOf, missing } from '../client/features.ts'
import type { DocReplica, OpenStorage, ServerContact } from '../client/storage-provider.ts'
import { countEdits, countForPeople, unwritten } from '../local/pending-changes.ts'
import { Persistence } from '../local/persistence.ts'
import type { ParkedEdit } from '../local/records.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { connectWaitMs } from '../local/retry.ts'
import { storageError } from '../local/storage-error.ts'
import { ParkedEdits } from '../refusals/parked-edits.ts'
import { adoptedState, emptyState } from '../refusals/rebuild.ts'
import { actionFor } from '../refusals/refusal-policy.ts'
import { closedError, refusedError } from '../refusals/refused-error.ts'
import { mayWrite } from './access.ts'
import type { Recovery, ReplicaHooks, ReplicaParts } from './replica-hooks.ts'
import { Subscription } from './subscription.ts'

// Imported last, because this order of modules compresses better in a bundle.

import { LocalCopy } from '../local/local-copy.ts'

const UNCONFIRMED = 'the server was restored or migrated and may have lost edits'

export class Replica<S extends FieldSpecs> implements DocReplica<S> {
  readonly #options: ReplicaOptions<S>
  readonly #features: Iterable<ReplicaHooks>
  readonly #copy: LocalCopy<S>
  readonly #parked: ParkedEdits<S>
  readonly #subscription: Subscription<S>
  readonly #parts: ReplicaParts<S>
  readonly #recovery: Recovery | undefined
  #persistence: Persistence<S> | undefined
  /** The most recently handled refusal. */
  #seen: SessionRefusal | undefined
  /** The id of the server store that issued the last permanent refusal. */
  #refusedIn = ''
  #attempts = 0
  /** Whether the role changed while edits were in flight, so that a refusal may refer to the old role. */
  #isRegranted = false
  #held: string | undefined
  #retryIfWoken: (() => void) | undefined
  #cancelAttempt: (() => void) | undefined
  isReady = false
  #closed = false
  readonly loaded: Promise<void>

  constructor(options: ReplicaOptions<S>, features: Iterable<ReplicaHooks>) {
    this.#options = options
    this.#features = features
    this.#copy = new LocalCopy(options)
    this.#parked = new ParkedEdits(this.#copy)
    this.#subscription = new Subscription(options, this.#copy, {
      features,
      parked: this.#parked,
      onStatus: () => {
        if (this.isLive) this.#recover()
        this.#checkRefusal()
      },
      onStored: () => {
        this.#attempts = 0
        this.#held = undefined
      },
      onHeld: (refusal) => {
        // Report only quota errors, since other delays are brief.
        this.#held = refusal.code === quotaExceeded ? refusal.message : undefined
        options.onStatus()
      },
      onAccess: (access) => this.#permitted(access),
    })
    const { onStatus } = options
    this.#parts = {
      copy: this.#copy,
      parked: this.#parked,
      subscription: this.#subscription,
      onStatus,
    }
    this.#recovery = hookOf(features, 'recovery')?.(this.#parts, options.context)
    this.#copy.extension = hookOf(features, 'extend')?.(options, this.#parts)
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
    return unwritten(this.#copy.own).length + (this.#copy.behind?.ahead.size ?? 0)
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

  sow(seed: Seed): void {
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
    if (this.#closed) refuse('CLIENT_CLOSED', 'the document was closed')
    if (!this.isReady) refuse('CLIENT_NOT_READY', 'the document is not loaded yet')
    const { access } = this
    if (access && !mayWrite(access)) refuseReadOnly(`role ${access.role} cannot edit: ${access.reason}`)
    const { pendingChangesMax } = this.#options.context.limits
    if (this.pending < pendingChangesMax) return
    refuse('CLIENT_QUEUE_FULL', `the document already has ${pendingChangesMax} unsynced changes`)
  }

  async saved(): Promise<void> {
    const { waiters, behind, log } = this.#copy
    if (this.#persistence?.leftBehind) {
      // Wait until the edits that closed pages have left behind are pending or parked.
      while (this.#persistence.leftBehind === 'waiting' && !this.#closed) await waiters.untilWoken()
      await log?.flush()
    }
    if (this.#closed) throw closedError()
    behind?.endBurst()
    const { refusal, pending } = this.state
    if (refusal && pending.length > 0) throw refusedError(refusal)
    // Also flush edits that were sent before being written, so that `saved()` implies they are stored locally.
    await Promise.all([waiters.until(this.#copy.own.at(-1)?.order), behind?.ahead.size && log?.flush()])
    waiters.report(this.#parked.parked[0])
  }

  /** Called when the server has nothing more to send. */
  #recover(): void {
    this.#persistence?.recover()
    this.#copy.waiters.wake()
  }

  async durable(): Promise<void> {
    await this.loaded
    this.#copy.behind?.endBurst()
    await this.#copy.log?.flush()
  }

  get refused(): readonly ParkedEdit[] {
    return this.#parked.list
  }

  get refusedCount(): number {
    return this.#parked.count
  }

  async retry(id?: string): Promise<void> {
    if (id !== undefined) {
      await this.loaded
      if (await (this.#recovery?.retryFirst(id) ?? missing('recovery'))) return
    }
    this.state.refusal = undefined
    this.#options.onStatus()
    this.#subscription.retry()
    return this.saved()
  }

  async discard(id?: string): Promise<void> {
    await this.loaded
    return this.#recovery?.discard(id) ?? hookOf(this.#features, 'discard')?.(this.#parts, id)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#cancelAttempt?.()
    this.state.unsubscribe()
    this.#subscription.end()
    this.#copy.waiters.reject(closedError())
    await this.loaded.catch(() => {
      // Ignore load errors: `doc.ready` reports them, and there is nothing to write.
    })
    await (this.#copy.behind ?? this.#persistence?.log)?.close()
    this.#copy.tabs?.close()
  }

  async move(storage: OpenStorage): Promise<void> {
    await this.loaded.catch(() => {
      // Ignore load errors: `doc.ready` reports them, and the document has no data for the new storage.
    })
    if (!this.isReady) return
    // Move the document even if it is closed, since it may still have unwritten changes.
    if (!this.#closed) this.#persistence ??= this.#persist(storage)
    await this.#persistence?.move(storage)
  }

  changeUser(): void {
    this.#subscription.end()
  }

  unkept(): readonly ParkedEdit[] {
    if (this.#copy.log) return []
    const reason = { code: 'permission_denied', message: 'not sent before another user signed in' } as const
    return [...this.#parked.parked, ...this.#parked.describe(reason)]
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
    this.#subscribe()
  }

  #subscribe(): void {
    if (!this.#closed && !this.#recovery?.correctTimes(true)) this.#subscription.begin(this.state)
    this.#options.onStatus()
  }

  #persist(storage: OpenStorage): Persistence<S> {
    return new Persistence(this.#options, storage, this.#parts, {
      onMerged: (before) => {
        this.#subscription.leave(before)
        if (this.isReady) this.#subscribe()
      },
      onDelivered: () => this.state.remote?.refusal && this.#retrySoon(),
    })
  }

  /** Moves edits from a replaced document state to the `refused` list. Resolves once they are stored. */
  park(edits: readonly ParkedEdit[]): Promise<void> {
    const parked = this.#parked.park(edits)
    this.#options.onStatus()
    return parked
  }

  touch(): void {
    if (!this.isReady || this.#closed) return
    this.#recovery?.correctTimes()
    const { storeId } = this.#subscription
    // While offline, queue a role check for the next connection.
    if (!storeId) this.askForRole()
    this.#retryIfWoken?.()
    const { refusal, remote } = this.state
    if (!refusal || remote?.followable || !storeId || storeId === this.#refusedIn) return
    // Retry, because the server's store has changed: a restore may have brought back a deleted document.
    this.#refusedIn = storeId
    this.#retrySoon()
  }

  askForRole(): void {
    const { state } = this
    if (!this.#closed && state.refusal?.code === 'permission_denied' && !state.remote?.followable) this.#renew(state)
  }

  /** Records new permissions. Retries refused edits if access was granted or the server recovered lost changes. */
  #permitted(access: AccessState): void {
    const former = this.access
    const isBack = former?.lacking && !access.lacking
    const isReadmitted = former?.role === 'none'
    if (isReadmitted) this.#attempts = 0
    this.#copy.permit(access)
    if (isBack || (this.refusal?.code === 'permission_denied' && (isReadmitted || mayWrite(access)))) this.#retrySoon()
    else if (former && former !== this.access) this.#isRegranted = this.pending > 0 && mayWrite(access)
  }

  #retrySoon(): void {
    // Defer the call, because the session is in the middle of handling a frame.
    void Promise.resolve().then(() =>
      this.retry().catch(() => {
        // Ignore a repeated refusal: `doc.refused` and `doc.status` report it.
      }),
    )
  }

  #checkRefusal(): void {
    const { state } = this.#copy
    const refusal = state.remote?.refusal
    if (refusal !== undefined && refusal !== this.#seen) {
      this.#seen = refusal
      // Defer the call, because the session is in the middle of handling a frame.
      void Promise.resolve().then(() => this.#react(state, refusal))
    }
    this.#options.onStatus()
  }

  #react(state: ReplicaState<S>, refusal: SessionRefusal): void {
    const { remote } = state
    if (state !== this.state || this.#closed || remote?.refusal !== refusal) return
    const isDenied = refusal.code === 'permission_denied'
    if (isDenied && remote.followable && this.#isRegranted) {
      this.#isRegranted = false
      this.#subscription.retry()
      return
    }
    if (isDenied && !remote.followable) {
      // Without a role, this device cannot check whether the server's new store has all its changes.
      const lacking = state.synced && !this.#subscription.isSameStore ? UNCONFIRMED : this.access?.lacking
      this.#copy.permit({ role: 'none', fields: [], reason: refusal.message, lacking })
    }
    const ask = (): void => this.#ask(state, refusal)
    switch (actionFor(state, refusal.code, this.#attempts)) {
      case 'wait':
        this.#tryLater(state, remote)
        break
      case 'resubscribe':
        this.#renew(state)
        break
      case 'another-connection':
        // If all connections are full, retry later: other documents may have closed by then.
        if (this.#subscription.changeConnection()) this.#renew(state)
        else this.#tryLater(state, remote)
        break
      // If the edits cannot be rewritten, the application gets the server's refusal.
      case 'adopt':
        this.#adopt(remote.incarnationThere).catch(ask)
        break
      case 'retime':
        if (this.#recovery) this.#retime(state).catch(ask)
        else ask()
        break
      case 'begin-again':
        void this.#beginAgain(state, refusal)
        break
      case 'ask-and-wait':
        this.#tryLater(state, remote, true)
        ask()
        break
      case 'cannot-restore':
        this.#tryLater(state, remote, true)
        this.#ask(state, new SessionRefusal(refusal.code, 'the server lost changes that this device cannot restore'))
        break
      case 'ask':
        ask()
        break
    }
  }

  /** Reports a refusal to the application, which must retry or discard. */
  #ask(state: ReplicaState<S>, refusal: SessionRefusal): void {
    // Keep the old object for an identical refusal, so that listeners are not notified again.
    if (state.refusal?.code !== refusal.code || state.refusal.message !== refusal.message) state.refusal = refusal
    this.#refusedIn = this.#subscription.storeId
    this.#recovery?.onRefusal()
    this.#copy.waiters.reject(refusedError(refusal))
    this.#recover()
    this.#options.onStatus()
  }

  #tryLater(state: ReplicaState<S>, remote: BareRemote, isLasting?: true): void {
    const { context } = this.#options
    this.#cancelAttempt?.()
    const { session } = context
    const { welcome } = session
    const retry = (): void => {
      if (state === this.state && state.remote === remote && remote.refusal) this.#renew(state)
    }
    this.#retryIfWoken = () => session.online && session.welcome !== welcome && retry()
    this.#cancelAttempt = context.host.setTimer(connectWaitMs(context, this.#attempts), () => {
      // Only a change on the server ends a lasting refusal, and any change wakes the connection.
      if (!(isLasting && session.isParked)) retry()
    })
  }

  #renew(state: ReplicaState<S>): void {
    this.#attempts += 1
    this.#subscription.renew(state)
  }

  async #adopt(incarnation: string): Promise<boolean> {
    return this.#subscription.replace(adoptedState(this.#copy, incarnation))
  }

  async #retime(state: ReplicaState<S>): Promise<unknown> {
    if (this.#recovery?.retime()) return
    return this.#beginAgain(state, new SessionRefusal('clock_skew', 'the device clock was wrong'))
  }

  /**
   * Resets to an empty document under a new actor. Moves pending edits to `refused`, along with the whole local copy if
   * the server has lost the document.
   */
  async #beginAgain(state: ReplicaState<S>, refusal: SessionRefusal): Promise<unknown> {
    // It takes the schema to describe edits to the user.
    if (this.#options.schemaless) return this.#ask(state, refusal)
    if (refusal.code === 'forked' && !this.#options.isOpaque) {
      await this.#recovery?.unfork(refusal).catch(() => {
        // All edits are parked instead, which the application is told.
      })
      if (state !== this.state || this.#closed) return
    }
    const isLost = refusal.code === 'incarnation_mismatch' && state.synced && !this.#subscription.isSuperseded
    const parked = [...(isLost ? this.#parked.takeCopy() : []), ...this.#parked.take(refusal)]
    state.refusal = refusal
    return this.#subscription.replace({ ...emptyState(this.#copy), parked })
  }
}
