/** Keeps a host's latest events while other nodes follow them. */
import type { Scheduler } from '@joinery/sync'

/** The number of events kept. A follower that falls further behind begins again. */
const EVENTS_MAX = 8_192
const PAGE = 256
/** How long a read waits for an event. */
const POLL_MS = 4_000
/** How long events are kept after the last read. */
const IDLE_MS = 15_000

export interface EventSink<Event> {
  event(document: string, event: Event): void
  /** Any document may have changed without an event. */
  reset(): void
}

/** Subscribes to the events of the documents that this node stores. Returns a function that unsubscribes. */
export type EventSource<Event> = (sink: EventSink<Event>) => () => void

export interface Position {
  /** Changes whenever events were missed. */
  readonly epoch: string
  readonly next: number
}

export interface EventPage<Event> extends Position {
  readonly events: readonly Event[]
}

export class EventLog<Event> {
  readonly #source: EventSource<Event>
  readonly #scheduler: Scheduler
  readonly #newEpoch: () => string
  readonly #waiting = new Set<() => void>()
  #entries: { readonly document: string; readonly event: Event }[] = []
  /** The number of the first entry. */
  #first = 0
  #epoch = ''
  #unsubscribe: (() => void) | undefined
  #cancelIdle: (() => void) | undefined

  constructor(source: EventSource<Event>, scheduler: Scheduler, newEpoch: () => string) {
    this.#source = source
    this.#scheduler = scheduler
    this.#newEpoch = newEpoch
  }

  /** Returns the position of the next event, and keeps events from now on. */
  end(): Position {
    if (this.#unsubscribe === undefined) {
      this.#reset()
      this.#unsubscribe = this.#source({ event: (...entry) => this.#add(...entry), reset: () => this.#reset() })
    }
    this.#cancelIdle?.()
    this.#cancelIdle = this.#scheduler.after(IDLE_MS, () => this.stop())
    return { epoch: this.#epoch, next: this.#first + this.#entries.length }
  }

  /** Waits a while for events from a position on. Returns null if some were missed. */
  async read({ epoch, next }: Position, documents: readonly string[]): Promise<EventPage<Event> | null> {
    const end = this.end()
    if (epoch === end.epoch && next === end.next) await this.#change()
    if (epoch !== this.#epoch || next < this.#first) return null
    const entries = this.#entries.slice(next - this.#first, next - this.#first + PAGE)
    const wanted = new Set(documents)
    const events = entries.filter(({ document }) => wanted.has(document)).map(({ event }) => event)
    return { epoch, next: next + entries.length, events }
  }

  stop(): void {
    this.#cancelIdle?.()
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
    this.#reset()
  }

  #add(document: string, event: Event): void {
    if (this.#entries.push({ document, event }) > EVENTS_MAX + PAGE) this.#first += this.#entries.splice(0, PAGE).length
    for (const wake of this.#waiting) wake()
  }

  #reset(): void {
    this.#entries = []
    this.#epoch = this.#newEpoch()
    for (const wake of this.#waiting) wake()
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel()
        this.#waiting.delete(wake)
        resolve()
      }
      const cancel = this.#scheduler.after(POLL_MS, wake)
      this.#waiting.add(wake)
    })
  }
}
