/**
 * Gives edits priority over routine compaction. An edit needs several turns of the event loop from socket to socket, so
 * a compaction that merely yields would delay it by one step in each of them.
 */
import type { Store } from '@joinery/sync'
import { compactionPageEntriesMax } from '../documents/limits.ts'
import { yieldToEventLoop } from '../documents/yield-to-event-loop.ts'

/** Resolves when a compaction may take its next step. */
export type Pause = () => Promise<void>

/** A step waits for at most this many commits, so that it also runs on a server that is never idle. */
const COMMITS_MAX = 3

export class Pacing {
  /** The latest commit that no step has waited for. */
  #commit: Promise<unknown> | undefined

  committing(commit: Promise<unknown>): void {
    this.#commit = commit
  }

  /** Resolves when no commit is in progress, and the previous one has been sent. */
  async pause(): Promise<void> {
    for (let waited = 0; ; waited += 1) {
      // The first turn reads the sockets, and the second runs after the admissions and sends that this has scheduled.
      await yieldToEventLoop()
      await yieldToEventLoop()
      const commit = this.#commit
      if (commit === undefined || waited === COMMITS_MAX) return
      this.#commit = undefined
      // biome-ignore lint/plugin: the writer reports a failed commit
      await Promise.allSettled([commit])
    }
  }
}

/** Returns a reader that pauses before each page, and keeps pages short. */
export function pacedLog(log: Store['log'], pause: Pause): Store['log'] {
  return async (key, range) => {
    await pause()
    return log(key, { ...range, limit: Math.min(range.limit, compactionPageEntriesMax) })
  }
}
