/**
 * Spaces the commits of a document while several clients write to it at once, so that their edits share a transaction,
 * a flush and an update. The store cannot group them itself: it gets one commit of a document at a time.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { commitGatherMsMax } from './limits.ts'

/** Commits that are still spaced after the last one during which several clients wrote. */
const PACED_COMMITS = 4

export class CommitPace {
  #pacedCommits = 0
  /** The client that wrote last, until the inbox is idle. */
  #source: object | undefined

  /** Notes a batch from a client. */
  arrived(source: object): void {
    if (this.#source !== undefined && this.#source !== source) this.#pacedCommits = PACED_COMMITS
    this.#source = source
  }

  /** All batches are stored, so the next one overlaps with none. */
  idle(): void {
    this.#source = undefined
  }

  /** Notes the start of a commit. Returns what the next one has to wait for, if anything. */
  begin(): Promise<void> | undefined {
    if (this.#pacedCommits === 0) return undefined
    this.#pacedCommits -= 1
    // Unlike the scheduler's timers, this one keeps the process alive for the edits that wait.
    return sleep(commitGatherMsMax)
  }
}
