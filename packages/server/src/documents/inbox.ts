/**
 * Queues a document's client changes, decoded and checked by the policy, until they are stored. Changes that arrive
 * during one commit go into the next, so a busy document gets larger commits rather than more of them.
 */
import { CoreError, type Doc, isSnapshot, openChange, readBundle } from '@joinery/core'
import {
  type DocumentKey,
  type Scheduler,
  type SessionLimits,
  SessionRefusal,
  type Submission,
  type Verdict,
} from '@joinery/sync'
import { outcomeOfFailure } from '../metrics/measure.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import type { Permissions } from '../permissions/permissions.ts'
import type { Gate, Preview } from '../policy/gate.ts'
import { judge } from '../policy/judge.ts'
import type { DocumentType } from '../types.ts'
import { type AdmitOptions, admitAll, type Batch, type Decision } from './admit.ts'
import { CommitPace } from './commit-pace.ts'
import { type Excess, sessionRefusalOf } from './excess.ts'
import type { Hooks } from './hooks.ts'
import type { LoadedDocument } from './loaded-document.ts'
import type { Commit, Outcome, WriteTask } from './outcome.ts'
import type { Previews } from './previews.ts'
import type { RecoveryTurn } from './recovery.ts'
import { asSessionRefusal } from './session-refusal.ts'

/** A hook around admission that may append server-generated changes to the admitted ones. */
export interface Repairs {
  admit<A>(loaded: LoadedDocument | undefined, admit: () => Outcome<A>): Outcome<A> | Promise<Outcome<A>>
}

export interface InboxOptions {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly gate: Gate
  readonly observer: ServiceObserver | undefined
  /** How far a change's timestamp may be ahead of this server's clock. */
  readonly driftMsMax: number
  readonly commitIntervalMs?: number
  readonly newDocument: (incarnation: string) => Doc
  readonly permissions: Permissions
  readonly hooks: Hooks
  readonly commit: Commit
  readonly previews: Previews
  readonly late: Repairs
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
  /** Looks up a missing document's surviving versions and files. `isCopy` is true for recovery, false for creation. */
  readonly remainsOf?: (key: DocumentKey, isCopy: boolean) => Promise<AdmitOptions['hasRemains']>
  /** Returns whether the server has stopped accepting changes. */
  readonly isDraining: () => boolean
}

/** The document that an inbox belongs to. It is retained until all pending changes are stored or refused. */
interface InboxDocument {
  readonly key: DocumentKey
  readonly recovery: RecoveryTurn
  retain(): void
  release(): void
}

/** A batch waiting to be stored. */
interface WaitingBatch extends Batch {
  readonly receivedMs: number
  readonly resolve: (verdict: Verdict) => void
}

export class Inbox {
  readonly #document: InboxDocument
  readonly #options: InboxOptions
  readonly #pace: CommitPace | undefined
  readonly #batches: WaitingBatch[] = []
  /** The document's type, which is unknown until the first commit. */
  #type: DocumentType | undefined
  #changes = 0
  #bytes = 0
  #isStoring = false
  /** Each client's latest batch awaiting the policy. Later batches wait for it, which preserves their order. */
  readonly #judging = new Map<object, Promise<void>>()
  /** Changes that have not been accepted or refused yet, in arrival order. */
  readonly #unanswered = new Map<Submission, readonly Uint8Array[]>()

  constructor(document: InboxDocument, options: InboxOptions) {
    this.#document = document
    this.#options = options
    this.#pace = options.commitIntervalMs ? new CommitPace(options.commitIntervalMs, options.scheduler) : undefined
  }

  /** The number of changes waiting to be stored. */
  get waiting(): number {
    return this.#changes
  }

  /** Resolves when all currently queued batches have been stored or refused. */
  settled(): Promise<void> {
    return new Promise((done) => {
      const last = this.#batches.pop()
      if (last === undefined) return done()
      const resolve = (verdict: Verdict): void => {
        last.resolve(verdict)
        done()
      }
      this.#batches.push({ ...last, resolve })
    })
  }

  submit(submission: Submission): Promise<Verdict> {
    if (this.#options.isDraining()) return Promise.resolve(this.#stopping())
    const changes = decode(submission)
    if (changes instanceof SessionRefusal) return Promise.resolve(refused(changes))
    const room = this.#roomFor(submission.payload.length)
    if (room === 0 && changes.length > 0) return Promise.resolve(refused(this.#full()))
    // Accept as many changes as fit. Otherwise a batch larger than the inbox could never be stored.
    const taken = changes.slice(0, room)
    // Only the accepted changes count against quotas. The rest count when the client resends them.
    const refusal = this.#options.hooks.beforeQueue(this.#document.key, taken.length)
    if (refusal !== undefined) return Promise.resolve(refused(refusal))
    const entered = this.#enter(submission, taken)
    if (taken.length === changes.length) return entered
    return entered.then((verdict) => ({ ...verdict, refusal: verdict.refusal ?? this.#full() }))
  }

  #full(): SessionRefusal {
    const { retryAfterMs } = this.#options.limits
    return new SessionRefusal('rate_limited', 'too many changes to this document are queued: retry later', {
      retryAfterMs,
    })
  }

  #stopping(): Verdict {
    const { retryAfterMs } = this.#options.limits
    return refused(new SessionRefusal('shutting_down', 'the server is stopping', { retryAfterMs }))
  }

  /** Returns how many more changes fit. An empty inbox ignores the byte limit, as batches have their own limit. */
  #roomFor(bytes: number): number {
    const { inboxChangesMax, inboxBytesMax } = this.#options.limits
    if (this.#bytes > 0 && this.#bytes + bytes > inboxBytesMax) return 0
    return Math.max(0, inboxChangesMax - this.#changes)
  }

  #enter(submission: Submission, changes: readonly Uint8Array[]): Promise<Verdict> {
    const receivedMs = this.#options.scheduler.nowMs()
    this.#changes += changes.length
    this.#bytes += submission.payload.length
    this.#document.retain()
    this.#unanswered.set(submission, changes)
    return new Promise((resolve, reject) => {
      const batch = { submission, changes, receivedMs, resolve }
      const judgement = judge(this.#options.gate, this.#document.key, batch, (change) =>
        this.#previewOf(submission, change),
      )
      const { source } = submission
      const earlier = this.#judging.get(source)
      if (earlier === undefined && !(judgement instanceof Promise)) {
        this.#add({ submission, changes, receivedMs, resolve, judgement })
        return
      }
      const judged = Promise.all([judgement, earlier])
        .then(
          ([late]) => this.#add({ ...batch, judgement: late }),
          (error: unknown) => {
            this.#leave(batch)
            this.#finish(submission)
            reject(error)
          },
        )
        .then(() => {
          if (this.#judging.get(source) === judged) this.#judging.delete(source)
        })
      this.#judging.set(source, judged)
    })
  }

  #add(batch: WaitingBatch): void {
    if (this.#options.isDraining()) {
      this.#leave(batch)
      batch.resolve(this.#stopping())
      this.#finish(batch.submission)
      return
    }
    this.#batches.push(batch)
    if (!this.#isStoring) void this.#storeAll()
  }

  #leave({ changes, submission }: Pick<Batch, 'changes' | 'submission'>): void {
    this.#changes -= changes.length
    this.#bytes -= submission.payload.length
  }

  #finish(submission: Submission): void {
    this.#unanswered.delete(submission)
    this.#document.release()
  }

  /** Previews a change on top of the same client's earlier changes, which may not be stored yet. */
  #previewOf({ source, type }: Submission, change: Uint8Array): Preview {
    const prepare = (doc: Doc): void => {
      for (const [submission, changes] of this.#unanswered) {
        if (submission.source !== source) continue
        for (const earlier of changes) {
          if (earlier === change) return
          doc.apply(earlier)
        }
      }
    }
    const write = ({ doc }: { readonly doc: Doc }): void => {
      if (doc.apply(change).waiting > 0) throw new Error('the change depends on earlier changes that are missing')
    }
    const { key } = this.#document
    return () => {
      const { incarnation } = openChange(change).header
      return this.#options.previews.of(key, { type: type as DocumentType, incarnation, prepare, write })
    }
  }

  async #storeAll(): Promise<void> {
    this.#isStoring = true
    while (this.#batches.length > 0) {
      if (this.#pace !== undefined) await this.#pace.next(() => this.#changes)
      // A round: whatever the sockets deliver in this turn of the event loop is admitted together.
      await new Promise<void>((resolve) => this.#options.scheduler.soon(resolve))
      const batches = this.#take()
      const verdicts = await this.#verdictsOf(batches)
      for (const [i, batch] of batches.entries()) this.#answer(batch, verdicts[i] as Verdict)
    }
    this.#isStoring = false
  }

  /** Dequeues the batches for the next commit. */
  #take(): readonly WaitingBatch[] {
    let [count, changes] = [0, 0]
    while (count < this.#batches.length && changes < this.#options.limits.commitChangesMax) {
      changes += (this.#batches[count] as WaitingBatch).changes.length
      count += 1
    }
    const taken = this.#batches.splice(0, count)
    for (const batch of taken) this.#leave(batch)
    return taken
  }

  async #verdictsOf(batches: readonly WaitingBatch[]): Promise<readonly Verdict[]> {
    const { commit, late, limits, scheduler, driftMsMax, observer, newDocument, permissions } = this.#options
    const { key, recovery } = this.#document
    let decisions: readonly Decision[] = []
    let isClosed = false
    const hasSnapshot = batches.some(({ changes }) => changes.some(isSnapshot))
    const write: WriteTask<number> = (loaded, room) => {
      const admit = (excess: Excess | undefined, hasRemains?: AdmitOptions['hasRemains']): Outcome<number> => {
        const full = excess && sessionRefusalOf(excess)
        const admitted = admitAll(loaded, batches, {
          scheduler,
          driftMsMax,
          observer,
          newDocument,
          permissions,
          hooks: this.#options.hooks,
          document: key.id,
          room,
          full,
          recovery,
          hasRemains,
        })
        isClosed = admitted.outcome.suspended !== undefined
        decisions = admitted.decisions
        this.#type = admitted.outcome.type
        return admitted.outcome
      }
      const merge = (excess: Excess | undefined) => late.admit(loaded, () => admit(excess))
      const more = { documents: loaded?.doc === undefined ? 1 : 0, bytes: bytesOf(batches) }
      const reserve = () => this.#options.hooks.beforeCommit(key.tenant, more, key.id)
      const held = loaded === undefined ? this.#options.remainsOf?.(key, recovery.hasCopy || hasSnapshot) : undefined
      if (held !== undefined) return held.then(async (hasRemains) => admit(await reserve(), hasRemains))
      const excess = reserve()
      return excess instanceof Promise ? excess.then(merge) : merge(excess)
    }
    try {
      const version = await commit(key, write, bytesOf(batches))
      if (hasSnapshot) recovery.end()
      if (isClosed) this.#warnOfClosing()
      return decisions.map((decision) => ({ version, ...decision }))
    } catch (error) {
      const refusal = asSessionRefusal(error, limits)
      return batches.map(() => refused(refusal))
    }
  }

  #warnOfClosing(): void {
    const { tenant, id } = this.#document.key
    const message = `the document ${JSON.stringify(id)} of tenant ${JSON.stringify(tenant)} was recovered but is closed`
    this.#options.onWarning?.(
      message,
      new Error('restoring a backup may have reverted permissions: review them with "joinery access closed"'),
    )
  }

  #answer({ submission, changes, resolve, receivedMs }: WaitingBatch, verdict: Verdict): void {
    const { observer, scheduler, hooks } = this.#options
    resolve(verdict)
    const seconds = (scheduler.nowMs() - receivedMs) / 1000
    observer?.operation('change', outcomeOfFailure(verdict.refusal), seconds)
    if (verdict.accepted > 0) {
      observer?.sent(seconds, this.#type)
      hooks.notify('afterBatch', this.#document.key, changes, verdict, receivedMs)
    }
    this.#finish(submission)
  }
}

function bytesOf(batches: readonly Batch[]): number {
  return batches.reduce((sum, { submission }) => sum + submission.payload.length, 0)
}

const refused = (refusal: unknown): Verdict => ({ accepted: 0, version: 0, refusal })

function decode({ payload, mayRecover }: Submission): readonly Uint8Array[] | SessionRefusal {
  try {
    if (isSnapshot(payload)) {
      return mayRecover ? [payload] : new SessionRefusal('malformed', 'expected changes, got an unrequested snapshot')
    }
    const changes = readBundle(payload)
    return changes.some(isSnapshot)
      ? new SessionRefusal('malformed', 'expected only changes in the bundle, found a snapshot')
      : changes
  } catch (error) {
    if (error instanceof CoreError) return new SessionRefusal('malformed', error.message, { cause: error })
    throw error
  }
}
