/**
 * Carries out the reaction that `refusal-policy.ts` chooses, and tries again when its reason may have gone: after a
 * delay, with a new role, or on another server store.
 */

import type { FieldSpecs } from '@joinery/core'
import type { Converter } from '@joinery/core/internal'
import { usesMigrations } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import { type AccessState, SessionRefusal } from '@joinery/sync'
import { refusedError } from '../common/refused-error.ts'
import { mayWrite } from '../local/may-write.ts'
import { countEdits } from '../local/pending-changes.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { connectWaitMs } from '../local/retry.ts'
import { adoptedState, emptyState, storedState } from '../refusals/rebuild.ts'
import { actionFor } from '../refusals/refusal-policy.ts'
import type { ReplicaOptions } from './context.ts'
import type { Recovery, ReplicaParts } from './replica-hooks.ts'

const UNCONFIRMED = 'the server was restored or migrated and may have lost edits'
const UNMERGEABLE = 'the server has lost changes that this copy cannot bring back after a migration'
const UNSTORED = "depends on another device's change that the server has not stored"
/** How often a provisional change is sent before it counts as late, which gives its author time to send it. */
const PROVISIONAL_ATTEMPTS = 3

interface RefusedReplica {
  readonly isClosed: boolean
  readonly recovery: Recovery
  retry(): Promise<void>
  unsent(): Promise<{ readonly history: readonly Uint8Array[] }>
  /** Called when the server has nothing more to send. */
  onDrained(): void
}

interface ScheduledAttempt {
  /** Makes the attempt at once if there is a new connection. */
  hasten(): void
  cancel(): void
}

export class Reactions<S extends FieldSpecs> {
  /** The number of attempts since the server last stored a change. */
  attempts = 0
  scheduled: ScheduledAttempt | undefined
  readonly #options: ReplicaOptions<S>
  readonly #parts: ReplicaParts<S>
  readonly #replica: RefusedReplica
  #handled: SessionRefusal | undefined
  /** The id of the server store that issued the last permanent refusal. */
  #refusedIn = ''
  /** Whether the role changed while edits were in flight, so that a refusal may refer to the old role. */
  #isRegranted = false

  constructor(options: ReplicaOptions<S>, parts: ReplicaParts<S>, replica: RefusedReplica) {
    this.#options = options
    this.#parts = parts
    this.#replica = replica
  }

  /** Called when the subscription has changed. */
  check(): void {
    const { state } = this.#parts.copy
    const refusal = state.remote?.refusal
    if (!refusal || refusal === this.#handled) return
    this.#handled = refusal
    // Defer the call, because the session is in the middle of handling a frame.
    void Promise.resolve().then(() => this.#react(state, refusal))
  }

  onConnection(): void {
    const { subscription, copy } = this.#parts
    const { storeId } = subscription
    // While offline, queue a role check for the next connection.
    if (!storeId) this.askForRole()
    this.scheduled?.hasten()
    const { refusal, remote } = copy.state
    if (!refusal || remote?.followable || !storeId || storeId === this.#refusedIn) return
    // Retry, because the server's store has changed: a restore may have brought back a deleted document.
    this.#refusedIn = storeId
    this.retrySoon()
  }

  askForRole(): void {
    const { state } = this.#parts.copy
    if (state.refusal?.code === 'permission_denied' && !state.remote?.followable) this.#renew(state)
  }

  /** Records new permissions. Retries refused edits if access was granted or the server recovered lost changes. */
  onAccess(access: AccessState): void {
    const { copy } = this.#parts
    const former = copy.access
    const isBack = former?.lacking && !access.lacking
    const isReadmitted = former?.role === 'none'
    if (isReadmitted) this.attempts = 0
    copy.permit(access)
    const isDenied = copy.state.refusal?.code === 'permission_denied'
    if (isBack || (isDenied && (isReadmitted || mayWrite(access)))) this.retrySoon()
    else if (former && former !== copy.access) this.#isRegranted = countEdits(copy.own) > 0 && mayWrite(access)
  }

  retrySoon(): void {
    // Defer the call, because the session is in the middle of handling a frame.
    void Promise.resolve().then(() =>
      this.#replica.retry().catch((error: unknown) => {
        // The status already reports a repeated refusal or a storage failure.
        if (!(error instanceof ClientError)) throw error
      }),
    )
  }

  #isCurrent(state: ReplicaState<S>): boolean {
    return state === this.#parts.copy.state && !this.#replica.isClosed
  }

  #react(state: ReplicaState<S>, refusal: SessionRefusal): void {
    const { copy, subscription } = this.#parts
    const { remote } = state
    if (!this.#isCurrent(state) || remote?.refusal !== refusal) return
    const isDenied = refusal.code === 'permission_denied'
    if (isDenied && remote.followable && this.#isRegranted) {
      this.#isRegranted = false
      subscription.retry()
      return
    }
    if (isDenied && !remote.followable) {
      // Without a role, this device cannot check whether the server's new store has all its changes.
      const lacking = state.synced && !subscription.isSameStore ? UNCONFIRMED : copy.access?.lacking
      copy.permit({ role: 'none', fields: [], reason: refusal.message, lacking })
    }
    // A copy that must stay apart from the server's gets no `access` frame, but may be the only one with lost changes.
    if (refusal.code === 'missing_dependencies' && !remote.followable && copy.access)
      copy.permit({ ...copy.access, lacking: refusal.message })
    const ask = (cause?: unknown): void => {
      refusal.cause ??= cause
      this.#ask(state, refusal)
    }
    if (isDenied && remote.followable && state.pending[0] && copy.isProvisional(state.pending[0])) {
      this.#awaitProvisional(state)
      return
    }
    switch (actionFor(state, refusal.code, this.attempts)) {
      case 'wait':
        this.#tryLater(state)
        break
      case 'resubscribe':
        this.#renew(state)
        break
      case 'another-connection':
        // If all connections are full, retry later: other documents may have closed by then.
        if (subscription.changeConnection()) this.#renew(state)
        else this.#tryLater(state)
        break
      // If the edits cannot be rewritten, the application gets the server's refusal, with that failure as its cause.
      case 'adopt':
        this.#adopt(remote.incarnationThere).catch(ask)
        break
      case 'retime':
        this.#retime(state).catch(ask)
        break
      case 'convert':
        this.#convert(state, refusal).catch(ask)
        break
      case 'begin-again':
        void this.#beginAgain(state, refusal)
        break
      case 'ask-and-wait':
        this.#tryLater(state, true)
        ask()
        break
      case 'cannot-restore':
        this.#tryLater(state, true)
        this.#ask(state, new SessionRefusal(refusal.code, 'the server lost changes that this device cannot restore'))
        break
      case 'ask':
        ask()
        break
    }
  }

  /**
   * A page without direct connections sends the provisional changes in its storage, and the server acknowledges those
   * that it has. The page cannot write stand-ins for the others, so the edits behind them wait.
   */
  #awaitProvisional(state: ReplicaState<S>): void {
    const { copy, subscription } = this.#parts
    const isLate = this.attempts >= PROVISIONAL_ATTEMPTS
    if (isLate && copy.own.length === 0) void subscription.replace(storedState(copy))
    else {
      this.#tryLater(state)
      if (isLate) this.#ask(state, new SessionRefusal('missing_dependencies', UNSTORED))
    }
  }

  /** Reports a refusal to the application, which must retry or discard. */
  #ask(state: ReplicaState<S>, refusal: SessionRefusal): void {
    const { copy, subscription, onStatus } = this.#parts
    // Keep the old object for an identical refusal, so that listeners are not notified again.
    if (state.refusal?.code !== refusal.code || state.refusal.message !== refusal.message) state.refusal = refusal
    this.#refusedIn = subscription.storeId
    copy.waiters.reject(refusedError(refusal))
    this.#replica.onDrained()
    onStatus()
  }

  #tryLater(state: ReplicaState<S>, isLasting?: true): void {
    const { context } = this.#options
    const { session } = context
    const { welcome } = session
    const { remote } = state
    const retry = (): void => {
      if (this.#isCurrent(state) && state.remote === remote && remote?.refusal) this.#renew(state)
    }
    this.scheduled?.cancel()
    this.scheduled = {
      hasten: () => session.online && session.welcome !== welcome && retry(),
      cancel: context.host.setTimer(connectWaitMs(context, this.attempts), () => {
        // Only a change on the server ends a lasting refusal, and any change wakes the connection.
        if (!(isLasting && session.isParked)) retry()
      }),
    }
  }

  #renew(state: ReplicaState<S>): void {
    this.attempts += 1
    this.#parts.subscription.renew(state)
  }

  async #adopt(incarnation: string): Promise<boolean> {
    const { copy, subscription } = this.#parts
    return subscription.replace(adoptedState(copy, incarnation))
  }

  async #convert(state: ReplicaState<S>, refusal: SessionRefusal): Promise<void> {
    const unmerged = this.#parts.subscription.unmerged as Parameters<Converter>[0]
    const outcome = await this.#options.convert?.(unmerged ?? (state.remote?.followable ? undefined : 'diverged'))
    if (!this.#isCurrent(state)) return
    this.#parts.copy.awaitLast()
    if (usesMigrations && outcome === 'unmergeable')
      await this.#beginAgain(state, new SessionRefusal('incarnation_mismatch', UNMERGEABLE), true)
    else if (outcome) this.#tryLater(state)
    else this.#ask(state, refusal)
  }

  async #retime(state: ReplicaState<S>): Promise<unknown> {
    this.attempts += 1
    const { recovery } = this.#replica
    if (recovery.retime()) return
    const { history } = await this.#replica.unsent()
    if (!this.#isCurrent(state) || recovery.retime(history)) return
    return this.#beginAgain(state, new SessionRefusal('clock_skew', 'the device clock was wrong'))
  }

  /**
   * Resets to an empty document under a new actor. Moves pending edits to `refused`, along with the whole local copy if
   * the server has lost the document.
   */
  async #beginAgain(state: ReplicaState<S>, refusal: SessionRefusal, isAhead?: true): Promise<unknown> {
    const { copy, stashed, subscription } = this.#parts
    // It takes the schema to describe edits to the user.
    if (this.#options.schemaless) return this.#ask(state, refusal)
    if (this.#options.isUnread?.()) return this.#tryLater(state)
    if (refusal.code === 'forked' && !this.#options.isOpaque) {
      await this.#replica.recovery.unfork(refusal).catch((cause: unknown) => {
        // All edits are stashed instead.
        refusal.cause = cause
      })
      if (!this.#isCurrent(state)) return
    }
    const isLost = isAhead ?? (refusal.code === 'incarnation_mismatch' && state.synced && !subscription.isSuperseded)
    const edits = [...(isLost ? stashed.takeCopy() : []), ...stashed.take(refusal)]
    state.refusal = refusal
    return subscription.replace({ ...emptyState(copy), stashed: edits })
  }
}
