/**
 * Spaces out the commits of a document, so that a stream of small changes shares them. Waiting is useless if the writer
 * awaits each acknowledgement, so after a wait that yields a single change, ever more commits go ahead without one.
 */
import type { Scheduler } from '@joinery/sync'

/** This many changes fill a commit, so bulk writes are not slowed down. */
const CHANGES_ENOUGH = 16
const UNPACED_COMMITS_MAX = 256

export class CommitPace {
  readonly #intervalMs: number
  readonly #scheduler: Pick<Scheduler, 'nowMs' | 'after'>
  #lastMs = Number.NEGATIVE_INFINITY
  /** The number of commits that did not wait after the last useless wait, and how many of those are left. */
  #unpaced = 0
  #unpacedLeft = 0

  constructor(intervalMs: number, scheduler: Pick<Scheduler, 'nowMs' | 'after'>) {
    this.#intervalMs = intervalMs
    this.#scheduler = scheduler
  }

  /** Resolves when the next commit may begin. `waiting` returns the number of changes that it would store. */
  async next(waiting: () => number): Promise<void> {
    const leftMs = Math.min(this.#intervalMs, this.#lastMs + this.#intervalMs - this.#scheduler.nowMs())
    if (leftMs <= 0) this.#goUnpaced(0)
    else if (this.#unpacedLeft > 0) this.#unpacedLeft -= 1
    else if (waiting() < CHANGES_ENOUGH) {
      await new Promise<void>((resolve) => this.#scheduler.after(leftMs, resolve))
      // Count changes and not arrivals: a client whose acknowledgements are late sends one batch at a time.
      this.#goUnpaced(waiting() > 1 ? 0 : Math.min(UNPACED_COMMITS_MAX, 2 * this.#unpaced + 1))
    }
    this.#lastMs = this.#scheduler.nowMs()
  }

  #goUnpaced(commits: number): void {
    this.#unpaced = commits
    this.#unpacedLeft = commits
  }
}
