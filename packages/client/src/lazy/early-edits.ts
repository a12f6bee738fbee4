/** Keeps the edits of open documents in `localStorage` until the backend can store them. */
import type { Outgoing } from '@joinery/sync'
import type { LocalWriteAhead } from '../browser/local-write-ahead.ts'
import { onHide } from '../client/host.ts'

interface Edits {
  readonly scope: string
  readonly id: string
  readonly changes: Outgoing[]
  /** How many leading `changes` have been written. None may be skipped, because later edits depend on earlier ones. */
  written: number
}

export class EarlyEdits {
  readonly #writeAhead: LocalWriteAhead
  readonly #documents = new Map<string, Edits>()
  readonly #incomplete = new Set<string>()
  readonly #endHide = onHide(() => this.#write())

  constructor(writeAhead: LocalWriteAhead) {
    this.#writeAhead = writeAhead
  }

  /** Whether all edits fit in `localStorage`. */
  get isComplete(): boolean {
    return this.#incomplete.size === 0
  }

  put(scope: string, id: string, change: Outgoing): void {
    const edits = this.#documents.get(id) ?? { scope, id, changes: [], written: 0 }
    this.#documents.set(id, edits)
    edits.changes.push(change)
    this.#write()
  }

  /** Returns whether these edits are in `localStorage`, where the next page load will find them. */
  has(scope: string, id: string, changes: readonly Outgoing[]): boolean {
    this.#write()
    return changes.every((change) => this.#writeAhead.has(scope, id, change))
  }

  /** Stops tracking a closed document, so that other tabs can recover and remove its edits. */
  release(id: string): void {
    this.#documents.delete(id)
  }

  /** Called when the backend takes over or the client closes. */
  close(): void {
    this.#endHide()
    this.#documents.clear()
  }

  #write(): void {
    for (const edits of this.#documents.values()) {
      const { scope, id, changes } = edits
      const last = changes[edits.written - 1]
      // Write all edits again if the user or another script has cleared `localStorage`.
      if (last !== undefined && !this.#writeAhead.has(scope, id, last)) edits.written = 0
      for (const change of changes.slice(edits.written)) {
        if (!this.#writeAhead.put(scope, id, change)) break
        edits.written += 1
      }
      if (edits.written < changes.length) this.#incomplete.add(id)
      else this.#incomplete.delete(id)
    }
  }
}
