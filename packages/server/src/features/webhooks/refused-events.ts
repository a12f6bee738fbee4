/**
 * Tracks refused events by document and retries them with backoff. Later events for the same document queue behind them
 * to preserve order. Other documents are not delayed.
 */

import type { Delivery } from './courier.ts'
import { type DocumentEvent, oldestMs, withoutCovered } from './events.ts'
import type { WebhookLimits } from './limits.ts'
import { retryDelayMs } from './retry-delay.ts'
import type { RefusedDelivery, WebhookFailure } from './types.ts'

/** The persisted retry state of one document. */
export interface RefusedDocument {
  readonly events: readonly DocumentEvent[]
  /** When the oldest queued event was first refused, or when a replay was requested. */
  readonly sinceMs: number
  readonly attempts: number
  /** The time of the next retry. Absent if the server has given up. */
  readonly nextMs?: number
  readonly answer: Delivery
}

export interface Moment {
  readonly nowMs: number
  /** When the receiver last accepted an event, for any document. */
  readonly acceptedMs: number
}

export class RefusedEvents {
  readonly #limits: WebhookLimits
  readonly #documents: Map<string, RefusedDocument>

  constructor(stored: readonly RefusedDocument[], limits: WebhookLimits) {
    this.#limits = limits
    this.#documents = new Map(stored.map((refused) => [documentOf(refused), refused]))
  }

  get all(): readonly RefusedDocument[] {
    return [...this.#documents.values()]
  }

  get #repeated(): readonly RefusedDocument[] {
    return this.all.filter(({ nextMs }) => nextMs !== undefined)
  }

  /** Whether the number of documents awaiting a retry has reached the limit. */
  get isFull(): boolean {
    return this.#repeated.length >= this.#limits.refusedDocumentsMax
  }

  /** Returns the time of the next retry after `nowMs`, or infinity if none is scheduled. */
  nextAfter(nowMs: number): number {
    return Math.min(...this.#repeated.map(({ nextMs = 0 }) => nextMs).filter((nextMs) => nextMs > nowMs))
  }

  /** The time of the oldest event awaiting a retry, if any. */
  get oldestMs(): number | undefined {
    return oldestMs(this.#repeated.flatMap(({ events }) => events.slice(0, 1)))
  }

  /** Returns whether the receiver has refused every event for so long that it is presumed dead. */
  isReceiverLost({ nowMs, acceptedMs }: Moment): boolean {
    const { webhookRefusedMsMax } = this.#limits
    return this.#repeated.some(({ sinceMs }) => nowMs - sinceMs >= webhookRefusedMsMax && acceptedMs <= sinceMs)
  }

  /** Returns the next event of each document whose retry is due. */
  due(nowMs: number): readonly DocumentEvent[] {
    return this.all
      .filter(({ nextMs = Number.POSITIVE_INFINITY }) => nextMs <= nowMs)
      .flatMap(({ events }) => events.slice(0, 1))
  }

  /** Appends to a document's retry queue, resuming retries if abandoned. Returns false if there is no such queue. */
  queue(event: DocumentEvent, nowMs: number): boolean {
    const refused = this.#documents.get(event.document)
    if (refused === undefined) return false
    // The event may already be queued, because the log is reread after a crash or for a replay.
    const isKnown = refused.events.some(({ position }) => position === event.position)
    const ordered = [...refused.events, event].toSorted((a, b) => a.position - b.position)
    const events = thinned(withoutCovered(ordered), this.#limits.refusedEventsMax)
    if (isKnown || !events.includes(event)) return true
    const again = refused.nextMs === undefined && { sinceMs: nowMs, attempts: 0, nextMs: nowMs }
    this.#documents.set(event.document, { ...refused, ...again, events })
    return true
  }

  /**
   * Records that a document's next event was refused. Returns whether the server gives up on the document.
   * @param pending the document's queued events, used if this is its first refusal.
   */
  refuse(document: string, pending: readonly DocumentEvent[], answer: Delivery, moment: Moment): boolean {
    const { nowMs, acceptedMs } = moment
    const { refusedEventsMax, webhookRefusedMsMax } = this.#limits
    const first = { events: thinned(pending, refusedEventsMax), sinceMs: nowMs, attempts: 0 }
    const { events, sinceMs, attempts } = this.#documents.get(document) ?? first
    const isGivenUp = nowMs - sinceMs >= webhookRefusedMsMax && acceptedMs > sinceMs
    const next = isGivenUp ? {} : { nextMs: nowMs + retryDelayMs(attempts, answer.retryAfterMs, this.#limits) }
    this.#documents.delete(document)
    this.#documents.set(document, { events, sinceMs, attempts: attempts + 1, answer, ...next })
    return isGivenUp
  }

  /** Trims the list of abandoned documents to its limit. Returns the first event of each removed document. */
  dropExcess(): readonly DocumentEvent[] {
    const excess = this.all.filter(({ nextMs }) => nextMs === undefined).slice(0, -this.#limits.refusedDocumentsMax)
    for (const refused of excess) this.#documents.delete(documentOf(refused))
    return excess.flatMap(({ events }) => events.slice(0, 1))
  }

  /** Records an accepted event. Events first refused since the previous success become due immediately. */
  accept({ document, position }: DocumentEvent, { nowMs, acceptedMs }: Moment): void {
    for (const [id, refused] of this.#documents) {
      const { nextMs, sinceMs, answer } = refused
      const isDue = nextMs !== undefined && sinceMs > acceptedMs && answer.retryAfterMs === undefined
      if (isDue) this.#documents.set(id, { ...refused, nextMs: nowMs })
    }
    const own = this.#documents.get(document)
    if (own === undefined) return
    const events = own.events.filter((event) => event.position !== position)
    if (events.length === 0) this.#documents.delete(document)
    else this.#documents.set(document, { ...own, events, sinceMs: nowMs, attempts: 0, nextMs: nowMs })
  }

  /** Resets all backoff, so that every refused event is due immediately. */
  repeatAll(nowMs: number): void {
    for (const [id, refused] of this.#documents) {
      this.#documents.set(id, { ...refused, sinceMs: nowMs, attempts: 0, nextMs: nowMs })
    }
  }
}

/** Drops the oldest events beyond `max`, but keeps the first event and the latest of each type. */
function thinned(events: readonly DocumentEvent[], max: number): readonly DocumentEvent[] {
  const lastOfKind = new Map(events.map((event) => [event.kind, event]))
  const superseded = events.slice(1).filter((event) => lastOfKind.get(event.kind) !== event)
  const leftOut = new Set(superseded.slice(0, Math.max(0, events.length - max)))
  return events.filter((event) => !leftOut.has(event))
}

function documentOf({ events }: RefusedDocument): string {
  return events[0]?.document ?? ''
}

/** Returns when deliveries began to fail and why, or undefined if no event awaits a retry. */
export function failureOf(refused: readonly RefusedDocument[]): WebhookFailure | undefined {
  const repeated = refused.filter(({ nextMs }) => nextMs !== undefined)
  const last = repeated.at(-1)
  if (last === undefined) return undefined
  return { since: timeOf(Math.min(...repeated.map(({ sinceMs }) => sinceMs))), reason: last.answer.reason ?? '' }
}

const timeOf = (ms: number): string => new Date(ms).toISOString()

export function shownRefusal(
  { events, sinceMs, attempts, nextMs, answer }: RefusedDocument,
  pausedUntilMs: number,
): RefusedDelivery {
  const [first] = events
  return {
    document: first?.document ?? '',
    type: first?.kind ?? '',
    version: first?.version ?? 0,
    since: timeOf(sinceMs),
    attempts,
    ...(nextMs !== undefined && { next: timeOf(Math.max(nextMs, pausedUntilMs)) }),
    reason: answer.reason ?? '',
    ...(answer.text !== undefined && { answer: answer.text }),
  }
}
