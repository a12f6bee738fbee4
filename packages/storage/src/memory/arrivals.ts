import type { LogEntry } from '@joinery/sync'
import { firstIndex } from '../common/first-index.ts'

/** A log entry, shared between its document's log and its tenant's position index. */
export interface Arrival {
  readonly entry: LogEntry
  /** Set when compaction or document deletion has removed the entry. */
  gone: boolean
}

/** One tenant's log entries, sorted by position. */
export class Arrivals {
  #entries: Arrival[] = []
  #gone = 0

  /** Inserts an entry by position. This is usually an append, but imported entries can keep earlier positions. */
  insert(arrival: Arrival): void {
    const last = this.#entries.at(-1)
    if (!last || last.entry.position < arrival.entry.position) this.#entries.push(arrival)
    else this.#entries.splice(this.#firstAfter(arrival.entry.position), 0, arrival)
  }

  drop(arrivals: readonly Arrival[]): void {
    for (const arrival of arrivals) arrival.gone = true
    this.#gone += arrivals.length
    // Compact when more than half the entries are gone. This keeps removal amortized O(1) and limits what reads skip.
    if (this.#gone * 2 <= this.#entries.length) return
    this.#entries = this.#entries.filter((arrival) => !arrival.gone)
    this.#gone = 0
  }

  after(position: number, limit: number): LogEntry[] {
    const page: LogEntry[] = []
    for (let i = this.#firstAfter(position); i < this.#entries.length && page.length < limit; i += 1) {
      const arrival = this.#entries[i]!
      if (!arrival.gone) page.push(arrival.entry)
    }
    return page
  }

  #firstAfter(after: number): number {
    return firstIndex(this.#entries, ({ entry }) => entry.position <= after)
  }
}
