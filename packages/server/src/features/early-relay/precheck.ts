/** Runs the checks of admission on queued changes, without the document's lock and without applying them. */
import { type ActorId, CoreError, isReservedActor, isSnapshot, openChange } from '@joinery/core'
import { type DocumentKey, SessionRefusal, type Submission } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import type { Batch } from '../../documents/admit.ts'
import { checkNew } from '../../documents/admit-change.ts'
import { documentAttributes, grantsOf } from '../../documents/attributes.ts'
import { checkAuthor } from '../../documents/author.ts'
import { Rights } from '../../permissions/rights.ts'

/** An actor's latest change that has passed and is not stored yet. */
interface Queued {
  readonly counter: number
  readonly submission: Submission
}

export class Precheck {
  readonly #key: DocumentKey
  readonly #parts: ServiceParts
  readonly #queued = new Map<ActorId, Queued>()

  constructor(key: DocumentKey, parts: ServiceParts) {
    this.#key = key
    this.#parts = parts
  }

  /** Returns the leading changes of a batch that are new and permitted. `queuedBytes` includes the batch. */
  passed(batch: Batch, queuedBytes: number): readonly Uint8Array[] {
    if (!this.#fitsQuota(queuedBytes)) return []
    const end = batch.changes.findIndex((change, i) => !this.#passes(change, batch.submission, batch.judgement[i]))
    return end < 0 ? batch.changes : batch.changes.slice(0, end)
  }

  /** Forgets a batch that has been stored or refused. */
  forget(submission: Submission): void {
    for (const [actor, queued] of this.#queued) if (queued.submission === submission) this.#queued.delete(actor)
  }

  /** False also if the tenant's usage must be measured first. */
  #fitsQuota(bytes: number): boolean {
    const { hooks, onWarning } = this.#parts
    const excess = hooks.beforeCommit(this.#key.tenant, { documents: 0, bytes })
    if (excess instanceof Promise) excess.catch((error: unknown) => onWarning?.('could not measure storage use', error))
    return excess === undefined
  }

  #passes(bytes: Uint8Array, submission: Submission, denied: SessionRefusal | undefined): boolean {
    try {
      return !isSnapshot(bytes) && this.#check(bytes, submission, denied)
    } catch (error) {
      // Admission repeats the checks, and reports the refusal to the sender.
      if (error instanceof SessionRefusal || error instanceof CoreError) return false
      throw error
    }
  }

  #check(bytes: Uint8Array, submission: Submission, denied: SessionRefusal | undefined): boolean {
    const { registry, permissions, hooks, scheduler, limits } = this.#parts
    const loaded = registry.peek(this.#key)
    if (loaded?.doc === undefined) return false
    const { doc, head, arrivals } = loaded
    const { principal, source } = submission
    const change = openChange(bytes)
    const { actor, first, length, incarnation } = change.header
    const known = (of: ActorId): number => Math.max(doc.known(of), this.#queued.get(of)?.counter ?? 0)
    if (incarnation !== doc.incarnation || isReservedActor(actor) || first <= known(actor)) return false
    // A new actor has no owner until its first change is admitted.
    if ((this.#queued.get(actor)?.submission.source ?? source) !== source) return false
    checkAuthor(change, principal, arrivals)
    const rights = new Rights({ permissions, document: this.#key.id, grants: grantsOf(head), exists: true })
    const { type } = documentAttributes(head)
    const [nowMs, driftMsMax] = [scheduler.nowMs(), limits.clockDriftMsMax]
    const rules = { denied, principal, type, nowMs, driftMsMax, arrivals, rights, full: undefined, hooks }
    checkNew(doc, change, rules, { known })
    this.#queued.set(actor, { counter: first + length - 1, submission })
    return true
  }
}
