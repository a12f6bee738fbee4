import type { Store } from '@joinery/sync'
import { commitGatherMsMax } from './limits.ts'
import { sleep } from './yield-to-event-loop.ts'

/** How many more commit rounds use the batching delay after clients stop writing concurrently. */
const PACED_ROUNDS = 4

export class CommitPace {
  #pacedRounds = 0
  /** The number of batches that are not stored yet. */
  #waiting = 0
  /** The client that wrote last. */
  #source: object | undefined
  #pause: Promise<void> | undefined

  /** Resolves when the next round begins; undefined if a commit may begin now. */
  get pause(): Promise<void> | undefined {
    return this.#pause
  }

  /** Whether several clients have recently written at once. */
  get isContended(): boolean {
    return this.#pacedRounds > 0
  }

  /** Records the arrival of a batch from a client. */
  arrived(source: object): void {
    if (this.#waiting > 0 && this.#source !== source) this.#pacedRounds = PACED_ROUNDS
    this.#waiting += 1
    this.#source = source
  }

  /** Records that batches were stored or refused. */
  settled(batches: number): void {
    this.#waiting -= batches
    if (this.#waiting === 0) this.#source = undefined
  }

  /** Records the start of a commit. The first commit in a round starts the pause before the next round. */
  begin(): void {
    if (this.#pause !== undefined || this.#pacedRounds === 0) return
    this.#pacedRounds -= 1
    // Unlike the scheduler's timers, this one keeps the process alive while edits are pending.
    this.#pause = sleep(commitGatherMsMax).then(() => {
      this.#pause = undefined
    })
  }
}

/**
 * Returns a function that supplies a document's `CommitPace`. Normally all documents share one. On a multi-server store
 * each has its own: that store batches writes for longer than a round, so sharing would only add latency.
 */
export function commitPaces(store: Pick<Store, 'watch'>): () => CommitPace {
  const shared = store.watch === undefined ? new CommitPace() : undefined
  return () => shared ?? new CommitPace()
}
