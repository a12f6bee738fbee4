import type { LogEntry } from '@joinery/sync'
import { firstIndex } from '../common/first-index.ts'

/** An entry as a document's log and its tenant's order of arrival share it. */
export interface Arrival {
  readonly entry: LogEntry
  /** Set when compaction or the end of an incarnation took the entry away. */
  gone: boolean
}

/** Entries of one tenant, ascending by position. */
export class Arrivals {
  #entries: Arrival[] = []
  #gone = 0

  /** Mostly the new entry is the last one, but an import keeps its positions. */
  insert(arrival: Arrival): void {
    const last = this.#entries.at(-1)
    if (!last || last.entry.position < arrival.entry.position) this.#entries.push(arrival)
    else this.#entries.splice(this.#firstAfter(arrival.entry.position), 0, arrival)
  }

  drop(arrivals: readonly Arrival[]): void {
    for (const arrival of arrivals) arrival.gone = true
    this.#gone += arrivals.length
    // Swept only when half is gone: dropping then costs a constant per entry, and a page never walks far over the gone.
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
