/**
 * Defers store notifications about changes that a peer also sends directly, which is faster and cheaper than reading
 * them. Changes are read from the store only if they have not arrived in time. All notifications share one timer.
 */
import type { DocumentKey, Scheduler } from '@joinery/sync'
import { nameOf } from '../documents/document-name.ts'

interface Expected {
  readonly key: DocumentKey
  readonly version: number
}

export interface LateNewsOptions {
  readonly scheduler: Scheduler
  readonly newsMsMax: number
  /** Catches up from the store if the local copy of the document is older than `version`. */
  readonly reach: (key: DocumentKey, version: number) => void
}

export class LateNews {
  readonly #options: LateNewsOptions
  #recent = new Map<string, Expected>()
  #older = new Map<string, Expected>()
  #isTimed = false

  constructor(options: LateNewsOptions) {
    this.#options = options
  }

  expect(key: DocumentKey, version: number): void {
    if (!this.#isTimed) this.#later()
    this.#recent.set(nameOf(key), { key, version })
  }

  #later(): void {
    const { scheduler, newsMsMax } = this.#options
    this.#isTimed = true
    scheduler.after(newsMsMax, () => {
      this.#isTimed = false
      this.#readOlder()
      if (this.#older.size > 0) this.#later()
    })
  }

  #readOlder(): void {
    const due = this.#older
    this.#older = this.#recent
    this.#recent = new Map()
    for (const { key, version } of due.values()) this.#options.reach(key, version)
  }

  /** Immediately reads all expected changes that have not arrived. */
  readNow(): void {
    this.#readOlder()
    this.#readOlder()
  }
}
