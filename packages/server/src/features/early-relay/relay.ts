/** Sends one document's queued changes to subscribers, and ends their subscriptions if a change is not stored. */
import type { Submission, Verdict } from '@joinery/sync'
import { type ExtensionSubscriber, encodeRelayed, frameOverheadBytes } from '@joinery/sync/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import type { Batch } from '../../documents/admit.ts'
import { labelOf } from '../../documents/document-name.ts'
import type { InboxWatcher } from '../../documents/inbox.ts'
import type { LiveDocument } from '../../documents/live-document.ts'
import { Precheck } from './precheck.ts'

/** How long nothing is relayed after a change was not stored. Otherwise each retry would reset the readers again. */
const PAUSE_MS = 30_000

/** The part of a batch that has passed the precheck. */
interface Passed {
  readonly submission: Submission
  readonly changes: readonly Uint8Array[]
  receivers: readonly ExtensionSubscriber[]
}

export class Relay implements InboxWatcher {
  readonly #document: LiveDocument
  readonly #parts: ServiceParts
  readonly #precheck: Precheck
  readonly #subscribers = new Set<ExtensionSubscriber>()
  readonly #unanswered = new Map<Submission, Passed>()
  #unsent: Passed[] = []
  #pausedUntilMs = 0

  constructor(document: LiveDocument, parts: ServiceParts) {
    this.#document = document
    this.#parts = parts
    this.#precheck = new Precheck(document.key, parts)
    document.watcher = this
  }

  add(subscriber: ExtensionSubscriber): void {
    this.#subscribers.add(subscriber)
  }

  remove(subscriber: ExtensionSubscriber): void {
    this.#subscribers.delete(subscriber)
  }

  queued(batch: Batch, queuedBytes: number): void {
    const { submission } = batch
    const { scheduler, onWarning } = this.#parts
    if (!this.#hasAudience(submission) || submission.payload.length > this.#messageBytesMax) return
    if (scheduler.nowMs() < this.#pausedUntilMs) return
    try {
      const passed = { submission, changes: this.#precheck.passed(batch, queuedBytes), receivers: [] }
      if (passed.changes.length === 0) return
      this.#unanswered.set(submission, passed)
      if (this.#unsent.push(passed) === 1) scheduler.soon(() => this.#send())
    } catch (error) {
      onWarning?.(`a change to ${labelOf(this.#document.key)} could not be relayed early`, error)
    }
  }

  answered(submission: Submission, { accepted }: Verdict): void {
    this.#precheck.forget(submission)
    const passed = this.#unanswered.get(submission)
    this.#unanswered.delete(submission)
    if (passed === undefined || accepted >= passed.changes.length) return
    this.#pausedUntilMs = this.#parts.scheduler.nowMs() + PAUSE_MS
    this.#unsent = []
    for (const { subscription } of passed.receivers) {
      if (subscription.isSource(submission.source)) continue
      subscription.ended('unavailable', 'a relayed change was not stored: subscribe again')
    }
  }

  get #messageBytesMax(): number {
    return this.#parts.sessionLimits.frameBytesMax - frameOverheadBytes
  }

  #hasAudience({ source }: Submission): boolean {
    for (const { subscription } of this.#subscribers) if (!subscription.isSource(source)) return true
    return false
  }

  /** Sends the changes of one event loop turn as one message. */
  #send(): void {
    const batches = this.#unsent.splice(0).filter(({ submission }) => this.#unanswered.has(submission))
    const message = encodeRelayed(
      batches.flatMap(({ submission, changes }) =>
        changes.map((change) => ({ who: submission.principal.subject ?? '', change })),
      ),
    )
    if (message.length > this.#messageBytesMax) return
    const receivers = [...this.#subscribers].filter((subscriber) => shouldReceive(subscriber, batches))
    for (const batch of batches) batch.receivers = receivers
    for (const receiver of receivers) receiver.send(message)
  }
}

function shouldReceive(subscriber: ExtensionSubscriber, batches: readonly Passed[]): boolean {
  const { subscription } = subscriber
  if (!subscription.isCaughtUp || subscriber.isCongested()) return false
  return batches.some(({ submission }) => !subscription.isSource(submission.source))
}
