/**
 * Counts the servers that wrote recently, based on their notifications. A tenant's commits are serialized, and each
 * costs about the same regardless of size, so servers batch for longer when more of them are writing.
 */

const RECENT_MS = 1_000
/** The maximum number of writers counted. Beyond this, the added batching latency would outweigh the savings. */
const COUNTED_MAX = 4

export class RecentWriters {
  readonly #nowMs: () => number
  readonly #heardMs = new Map<string, number>()

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Records a write by a server, which may be this process. */
  heard(owner: string | undefined): void {
    if (owner !== undefined) this.#heardMs.set(owner, this.#nowMs())
  }

  get count(): number {
    const sinceMs = this.#nowMs() - RECENT_MS
    for (const [owner, ms] of this.#heardMs) if (ms < sinceMs) this.#heardMs.delete(owner)
    return Math.min(COUNTED_MAX, Math.max(1, this.#heardMs.size))
  }
}
