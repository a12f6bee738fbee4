/**
 * Starts compactions in order, normally one at a time. Small ones may overlap during a backlog: each takes dozens of
 * event loop turns, so on a busy server, logs would otherwise grow faster than they are compacted.
 */
import { KeyedMutex } from '@joinery/sync/keyed-mutex'

/** The concurrency limit rises by one for every `BACKLOG_PER_TASK` unfinished tasks. */
const BACKLOG_PER_TASK = 8
const RUNNING_MAX = 16

/** @param allowOverlap lets the next task start before this one ends. */
type Task<A> = (allowOverlap: () => void) => Promise<A>

export class CompactionQueue {
  readonly #documents = new KeyedMutex()
  readonly #starts: (() => void)[] = []
  #running = 0
  /** The document whose task is running and has not allowed overlap. */
  #blocking: string | undefined

  /** The number of queued and running tasks. */
  get size(): number {
    return this.#documents.tasks
  }

  /** Whether so many tasks are waiting that they start to overlap. */
  get hasBacklog(): boolean {
    return this.size > BACKLOG_PER_TASK
  }

  /** Queues a task. Tasks for the same document never overlap. */
  run<A>(name: string, task: Task<A>): Promise<A> {
    const unblock = (): void => {
      if (this.#blocking === name) this.#blocking = undefined
      this.#startNext()
    }
    return this.#documents.run(name, async () => {
      await this.#turnOf(name)
      try {
        return await task(unblock)
      } finally {
        this.#running -= 1
        unblock()
      }
    })
  }

  /** Resolves when no task is queued or running. */
  idle(): Promise<void> {
    return this.#documents.idle()
  }

  #turnOf(name: string): Promise<void> {
    return new Promise((resolve) => {
      this.#starts.push(() => {
        this.#running += 1
        this.#blocking = name
        resolve()
      })
      this.#startNext()
    })
  }

  #startNext(): void {
    const allowed = Math.min(RUNNING_MAX, (this.#running + this.#starts.length) / BACKLOG_PER_TASK)
    if (this.#blocking === undefined && this.#running < allowed) this.#starts.shift()?.()
  }
}
