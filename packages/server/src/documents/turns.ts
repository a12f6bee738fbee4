/**
 * Write turns serialize servers that write to the same document concurrently, so that the slower one is not starved.
 * Turns only reduce retries; the version check in each commit protects the data. A sole writer never waits.
 */
import type { DocumentKey, Store } from '@joinery/sync'
import { nameOf } from './document-name.ts'

/** If another server wrote within this period, it is expected to write again. */
const SHARED_MS = 1_000
/** After this many conflicts, always request a write turn: other servers may not know that this one is writing. */
const LOSSES_MAX = 2

export interface TurnsOptions {
  readonly store: Pick<Store, 'turn'>
  readonly nowMs: () => number
}

export class Turns {
  readonly #options: TurnsOptions
  /** When another server last wrote to each document, ordered oldest first. */
  readonly #heardMs = new Map<string, number>()

  constructor(options: TurnsOptions) {
    this.#options = options
  }

  /** Notes that another server has written to a document. */
  heard(key: DocumentKey): void {
    const nowMs = this.#options.nowMs()
    for (const [name, ms] of this.#heardMs) {
      if (nowMs - ms < SHARED_MS) break
      this.#heardMs.delete(name)
    }
    const name = nameOf(key)
    this.#heardMs.delete(name)
    this.#heardMs.set(name, nowMs)
  }

  /** Waits for a write turn if there are other writers. Resolves to a function that ends the turn. */
  take(key: DocumentKey, losses: number): Promise<() => void> | undefined {
    const { store, nowMs } = this.#options
    if (losses === 0 && this.#heardMs.size === 0) return undefined
    const heardMs = this.#heardMs.get(nameOf(key))
    const isShared = heardMs !== undefined && nowMs() - heardMs < SHARED_MS
    if (!isShared && losses < LOSSES_MAX) return undefined
    return store.turn?.(key, losses >= LOSSES_MAX)
  }
}
