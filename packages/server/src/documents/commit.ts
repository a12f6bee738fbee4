/**
 * The write path for all document changes. Writes to one document run serially, and the response and subscriber updates
 * are sent only after the commit. A write is retried if another server committed first. If a commit fails, the document
 * is evicted from memory.
 */

import type { Doc } from '@joinery/core'
import { Refusal } from '@joinery/http'
import {
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  OperationError,
  type Receipt,
  StoreError,
} from '@joinery/sync'
import { requireAdmitted } from '../access/admission.ts'
import { audited, auditedRevocation } from '../audit/audit.ts'
import type { Pacing } from '../compaction/pacing.ts'
import { refusalOfOperation, ServerError } from '../errors.ts'
import type { Caller, DocumentState, Idempotency } from '../types.ts'
import { Arrivals } from './arrivals.ts'
import { documentAttributes, grantsOf } from './attributes.ts'
import type { Compactor } from './compactor.ts'
import type { ServiceContext } from './context.ts'
import { unlist } from './describe.ts'
import { labelOf } from './document-name.ts'
import { LateRefusal } from './late-refusal.ts'
import { isUnloadable } from './load-guard.ts'
import { type LoadedDocument, noteArrival } from './loaded-document.ts'
import { canFollow, isConflict, reach, takeIn } from './other-servers.ts'
import { headAfter, type Outcome, type WriteTask } from './outcome.ts'
import { withExpiry } from './purges.ts'
import { answered, type Before, receiptFor, receiptLock, type ShortAnswer } from './receipts.ts'
import type { DocumentRegistry } from './registry.ts'
import { withRepairs } from './repair-entries.ts'
import { withRescues } from './rescues.ts'
import { revisionOf } from './revision.ts'
import { Room, type RoomOptions } from './room.ts'
import { StoredActorNeeded } from './run-actor.ts'
import { snapshotOf } from './since.ts'
import type { Turns } from './turns.ts'
import { weightOfEntries } from './weight.ts'

export interface CommitterOptions extends ServiceContext {
  readonly registry: DocumentRegistry
  readonly turns: Turns
  readonly compactor: Pick<Compactor, 'consider'>
  readonly pacing?: Pacing
}

/** Maximum attempts per commit. A conflict means that another server committed, so some writer makes progress. */
const COMMIT_ATTEMPTS_MAX = 30

/** Rebuilds the response to a retried request from its stored summary and the current document. */
export type Again<A> = (before: ShortAnswer, loaded: LoadedDocument | undefined) => Promise<A>

export interface WriteRequest<A> {
  readonly caller: Caller
  readonly id: string
  readonly idempotency: Idempotency | undefined
  readonly again: Again<A>
  /** Checks access before locking the document. Skipped on a retry: the first request may have revoked the role. */
  readonly authorize?: () => Promise<void>
  /** The value or operations to write, for estimating the size of the changes. */
  readonly input?: unknown
  readonly standIn?: StandIn
}

type Attempt<A> = (loaded: LoadedDocument | undefined) => ReturnType<WriteTask<A>>

/** Creates the content that a deletion uses in place of a document that is too large to load. */
type StandIn = () => Doc

/** A request with an idempotency key. */
interface Repeatable<A> {
  /** The name of the lock that serializes requests with the same idempotency key. */
  readonly lock: string
  readonly before: () => Promise<Before<A> | undefined>
  readonly again: Again<A>
  readonly receipt: (answer: A) => Receipt
}

export class Committer {
  /** Whether requests are refused because the server is stopping. */
  draining = false
  readonly #options: CommitterOptions
  /** Whether other servers write to the store. */
  readonly #isShared: boolean
  readonly #roomOptions: RoomOptions

  constructor(options: CommitterOptions) {
    this.#options = options
    this.#isShared = options.store.watch !== undefined
    const { hooks, onWarning, limits } = options
    this.#roomOptions = { hooks, onWarning, documentBytesMax: limits.documentBytesMax }
  }

  /** Runs a write and commits it under the document's lock. */
  commit<A>(key: DocumentKey, write: WriteTask<A>, incomingBytes = 0): Promise<A> {
    return this.#locked(key, () => this.#commit(key, write), incomingBytes)
  }

  #locked<A>(key: DocumentKey, task: () => Promise<A>, incomingBytes: number): Promise<A> {
    const { registry, hooks } = this.#options
    return hooks.loadGuard?.write(key, () => registry.locked(key, task), incomingBytes) ?? registry.locked(key, task)
  }

  /** Commits an HTTP request's write. A retry with the same idempotency key gets the original response. */
  async commitRequest<A extends DocumentState>(request: WriteRequest<A>, task: WriteTask<A>): Promise<A> {
    if (this.draining) throw new ServerError('SHUTTING_DOWN', 'the server is stopping')
    const { caller, id } = request
    const { mutex, registry, hooks } = this.#options
    const key = { tenant: caller.tenant, id }
    const write: WriteTask<A> = (loaded, room) => {
      requireAdmitted(caller)
      return task(loaded, room)
    }
    const repeatable = this.#repeatable(request)
    const execute = async (): Promise<A> => {
      if (request.authorize !== undefined) await request.authorize()
      const bytes = hooks.loadGuard && request.input !== undefined ? JSON.stringify(request.input).length : 0
      return this.#locked(key, () => this.#commit(key, write, repeatable, request.standIn), bytes)
    }
    if (repeatable === undefined) return execute()
    return mutex.run(repeatable.lock, async () => {
      const before = await repeatable.before()
      if (before === undefined) return execute()
      return 'answer' in before ? before.answer : registry.locked(key, () => this.#again(key, before.short, repeatable))
    })
  }

  #repeatable<A extends DocumentState>({ caller, idempotency, again }: WriteRequest<A>): Repeatable<A> | undefined {
    const { store, nowMs, limits } = this.#options
    if (idempotency === undefined) return undefined
    return {
      again,
      lock: receiptLock(caller, idempotency),
      before: async () => (await answered(store, caller, idempotency, nowMs())) as Before<A> | undefined,
      receipt: (answer) => receiptFor(caller, idempotency, answer, { ...limits, nowMs: nowMs() }),
    }
  }

  async #again<A>(key: DocumentKey, before: ShortAnswer, { again }: Repeatable<A>): Promise<A> {
    const { registry } = this.#options
    const loaded = await registry.load(key)
    return again(before, (await registry.isOutdated(key, loaded)) ? await registry.load(key) : loaded)
  }

  /** Commits, retrying on conflicts. A retry appends client changes, unmodified, after the other server's changes. */
  async #commit<A>(key: DocumentKey, write: WriteTask<A>, request?: Repeatable<A>, standIn?: StandIn): Promise<A> {
    const { turns, registry, observer, nowMs } = this.#options
    let made: Outcome<A> | undefined
    for (let losses = 0; ; losses += 1) {
      const turn = turns.take(key, losses)
      const endTurn = turn && (await turn)
      try {
        if (endTurn !== undefined || made !== undefined) made = await this.#takeIn(key, made)
        const before = made
        made = undefined
        const make: Attempt<A> = (loaded) => {
          if (before !== undefined) {
            made = before
            return before
          }
          const room = new Room(key, loaded, this.#roomOptions)
          const keep = (outcome: Outcome<A>): Outcome<A> => {
            made = withExpiry(withRescues(withRoomMade(outcome, room, nowMs), nowMs), loaded, nowMs())
            return made
          }
          const written = write(loaded, room)
          return written instanceof Promise ? written.then(keep) : keep(written)
        }
        return await this.#attempt(key, make, request, standIn)
      } catch (error) {
        if (error instanceof StoredActorNeeded) {
          registry.useStoredActor(key)
          continue
        }
        if (error instanceof LateRefusal) continue
        if (!isConflict(error)) throw error
        observer?.conflict()
        if (made?.isWhole !== true) made = undefined
        if (made === undefined || losses + 1 >= COMMIT_ATTEMPTS_MAX) registry.drop(key)
        if (losses + 1 >= COMMIT_ATTEMPTS_MAX) throw error
      } finally {
        endTurn?.()
      }
    }
  }

  /** Applies other servers' commits. Returns the previous attempt's outcome if it can still be stored unchanged. */
  async #takeIn<A>(key: DocumentKey, made: Outcome<A> | undefined): Promise<Outcome<A> | undefined> {
    const { registry } = this.#options
    const granted = grantsOf(registry.peek(key)?.head)
    try {
      const missed = await takeIn(key, this.#options)
      // The other server's commit may have changed the grants that allowed this write.
      const isStillAllowed = grantsOf(registry.peek(key)?.head) === granted
      if (made === undefined || (missed !== undefined && isStillAllowed && canFollow(made, missed))) return made
    } catch (error) {
      registry.drop(key)
      throw error
    }
    // Evict the cached document, because it already contains the discarded outcome.
    registry.drop(key)
    return undefined
  }

  async #loadOr(key: DocumentKey, standIn: StandIn): Promise<LoadedDocument | undefined> {
    try {
      return await this.#options.registry.load(key)
    } catch (error) {
      if (!isUnloadable(error)) throw error
      const head = await this.#options.store.head(key)
      return head && { head, doc: standIn(), arrivals: new Arrivals(), bytes: 0, weight: 0 }
    }
  }

  async #attempt<A>(key: DocumentKey, write: Attempt<A>, request?: Repeatable<A>, standIn?: StandIn): Promise<A> {
    const { store, registry, audit, hooks } = this.#options
    const loaded = registry.use(key) ?? (await (standIn ? this.#loadOr(key, standIn) : registry.load(key)))
    // Another server may have stored this request. If that happened before the document was loaded, the request's
    // receipt is found here. If it happened afterwards, this commit fails with a conflict.
    const before = this.#isShared ? await request?.before() : undefined
    if (request !== undefined && before !== undefined) {
      return 'answer' in before ? before.answer : this.#again(key, before.short, request)
    }
    const revision = revisionOf(loaded?.doc)
    try {
      const written = write(loaded)
      const outcome = written instanceof Promise ? await written : written
      const wanted = { fields: hooks.listedFields(key), isShared: this.#isShared }
      const next = headAfter(loaded, key, outcome, wanted)
      const answer = outcome.answer(next.head)
      if (outcome.entries.length === 0) {
        await this.#requireCurrent(key, loaded)
        // Store a receipt even for a no-op, because a late retry could otherwise have an effect.
        if (request !== undefined) await store.importReceipts([request.receipt(answer)])
        return answer
      }
      if (next.kind === 'end' && loaded !== undefined) await unlist(store, loaded.head, next.head)
      const keep = (): Promise<readonly LogEntry[]> => this.#store(next, outcome, request?.receipt(answer))
      const run = outcome.isRevocation ? auditedRevocation : audited
      const stored = await (outcome.audit === undefined ? keep() : run(audit, outcome.audit, keep))
      this.#publish(loaded, next.head, outcome, stored)
      return answer
    } catch (error) {
      if (isConflict(error)) throw error
      // Evict the document if it may contain uncommitted changes. Most refusals leave it untouched.
      if (!isRefusal(error) || revisionOf(loaded?.doc) !== revision) registry.drop(key)
      if (!(error instanceof StoreError)) await this.#requireCurrent(key, loaded)
      else if (error.code === 'STORE_UNKNOWN') this.#publishIfStored(key)
      throw await this.#refusal(error, key)
    } finally {
      hooks.notify('afterAttempt', key)
    }
  }

  /** A commit with an unknown outcome may be stored. Its repetition would then be a duplicate, and reach nobody. */
  #publishIfStored(key: DocumentKey): void {
    reach(key, Number.POSITIVE_INFINITY, this.#options).catch((cause: unknown) =>
      this.#options.onWarning?.(`${labelOf(key)} could not be brought up to date`, cause),
    )
  }

  async #store(
    { kind, head, isDescribedAnew }: ReturnType<typeof headAfter>,
    { entries, sources }: Outcome<unknown>,
    receipt: Receipt | undefined,
  ): Promise<readonly LogEntry[]> {
    const { store, nowMs, observer, pacing } = this.#options
    const { key, version, incarnation, attributes } = head
    const expectedVersion = version - entries.length
    const startedMs = nowMs()
    const commit = { key, expectedVersion, kind, incarnation, entries, ...(isDescribedAnew && { attributes }) }
    const storing = store.commit(receipt === undefined ? commit : { ...commit, receipt })
    pacing?.committing(storing)
    const stored = await storing
    const door = sources === undefined ? 'http' : 'session'
    observer?.stored(door, stored.length, (nowMs() - startedMs) / 1000, documentAttributes(head).type)
    return stored
  }

  /** Broadcasts committed entries to the document's subscribers and caches its new state. */
  #publish(
    loaded: LoadedDocument | undefined,
    head: DocumentHead,
    { doc, sources, headers, obsoleteWeight = 0 }: Outcome<unknown>,
    stored: readonly LogEntry[],
  ): void {
    const { registry, compactor, peers, hooks } = this.#options
    registry.live(head.key)?.publish(head, stored, sources)
    peers?.stored(head, stored, sources)
    hooks.notify('afterCommit', head, stored, sources === undefined ? 'http' : 'session')
    const { tenant } = head.key
    if (doc === undefined) {
      hooks.notify('afterResize', tenant, { documents: -1, bytes: -(loaded?.bytes ?? 0) })
      registry.drop(head.key)
      return
    }
    const before = loaded?.doc === undefined ? undefined : loaded
    const arrivals = before?.arrivals ?? new Arrivals()
    for (const [i, entry] of stored.entries()) noteArrival(arrivals, entry, headers?.[i])
    const added = stored.reduce((sum, { change }) => sum + change.length, 0)
    hooks.notify('afterResize', tenant, { documents: before === undefined ? 1 : 0, bytes: added })
    const bytes = (before?.bytes ?? 0) + added
    const weight = (before?.weight ?? 0) + weightOfEntries(stored) - obsoleteWeight
    registry.committed({ head, doc, arrivals, bytes, weight, baseBytes: before?.baseBytes })
    compactor.consider(head, bytes - (before?.baseBytes ?? 0))
  }

  /** Throws `STORE_CONFLICT`, which triggers a retry, if another server has written since the document was loaded. */
  async #requireCurrent(key: DocumentKey, loaded: LoadedDocument | undefined): Promise<void> {
    if (await this.#options.registry.isOutdated(key, loaded)) {
      throw new StoreError('STORE_CONFLICT', `document "${key.id}" was modified concurrently by another server`)
    }
  }

  /** Converts an error for the caller. A `SINCE_COMPACTED` error gets the current document attached. */
  async #refusal(error: unknown, key: DocumentKey): Promise<unknown> {
    const refusal = error instanceof OperationError ? refusalOfOperation(error) : error
    if (!(refusal instanceof ServerError) || refusal.code !== 'SINCE_COMPACTED') return refusal
    const { registry, store } = this.#options
    const loaded = await registry.load(key)
    const extra = loaded?.doc === undefined ? {} : snapshotOf({ ...loaded, doc: loaded.doc }, store.identity.storeId)
    return new ServerError('SINCE_COMPACTED', refusal.message, { cause: error, extra })
  }
}

function withRoomMade<A>(outcome: Outcome<A>, { purges, obsoleteWeight }: Room, nowMs: () => number): Outcome<A> {
  return obsoleteWeight === 0 && purges.length === 0
    ? outcome
    : { ...withRepairs(outcome, purges, nowMs()), obsoleteWeight }
}

/** Whether a request was refused, as opposed to having failed. */
const isRefusal = (error: unknown): boolean => error instanceof Refusal || error instanceof OperationError
