/**
 * Makes commits begin in rounds while several clients write at once, so that their edits share a transaction, a flush
 * and an update. Edits wait here and not in the store's queue, where a second edit of a document could not join the
 * first and would wait for two flushes.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Store } from '@joinery/sync'
import { commitGatherMsMax } from './limits.ts'

/** Rounds that are still spaced after the last one during which several clients wrote. */
const PACED_ROUNDS = 4

export class CommitPace {
  #pacedRounds = 0
  /** Batches that are not stored yet. */
  #waiting = 0
  /** The client that wrote last. */
  #source: object | undefined
  #pause: Promise<void> | undefined

  /** Resolves when the next round begins; undefined if a commit may begin now. */
  get pause(): Promise<void> | undefined {
    return this.#pause
  }

  /** Notes a batch from a client. */
  arrived(source: object): void {
    if (this.#waiting > 0 && this.#source !== source) this.#pacedRounds = PACED_ROUNDS
    this.#waiting += 1
    this.#source = source
  }

  /** Notes that batches are stored or refused. */
  settled(batches: number): void {
    this.#waiting -= batches
    if (this.#waiting === 0) this.#source = undefined
  }

  /** Notes the start of a commit. The first of a round starts the pause before the next round. */
  begin(): void {
    if (this.#pause !== undefined || this.#pacedRounds === 0) return
    this.#pacedRounds -= 1
    // Unlike the scheduler's timers, this one keeps the process alive for the edits that wait.
    this.#pause = sleep(commitGatherMsMax).then(() => {
      this.#pause = undefined
    })
  }
}

/**
 * Returns a function that gives a document its pace. All share one, unless several servers can use the store: such a
 * store gathers for longer than a round, and waiting for both would only add delay.
 */
export function commitPaces(store: Pick<Store, 'watch'>): () => CommitPace {
  const shared = store.watch === undefined ? new CommitPace() : undefined
  return () => shared ?? new CommitPace()
}
