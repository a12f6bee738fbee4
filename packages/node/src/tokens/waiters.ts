/** Repeats an attempt until a document has caught up, within a deadline and a limit on waiting operations. */
import type { Scheduler } from '@joinery/sync'
import type { JoineryNode } from '../types.ts'
import { TokenError } from './errors.ts'
import { tokenLimits } from './limits.ts'
import type { TokenWaitOptions } from './types.ts'

/** Bounds of the polling interval. Polling is needed because documents of other owners send no change events. */
const PAUSE_MS_MIN = 5
const PAUSE_MS_MAX = 500

/** Errors after which the same attempt may succeed. */
const transient = new Set<unknown>(['TOKEN_TIMEOUT', 'REPLICATION_BUSY', 'REPLICATION_DAMAGED', 'REPLICATION_ENDED'])

export interface Deadline {
  readonly atMs: number
  readonly signal: AbortSignal | undefined
}

export function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined
}

export class Waiters {
  readonly #scheduler: Scheduler
  readonly #paused = new Map<string, Set<() => void>>()
  #count = 0

  constructor(node: Pick<JoineryNode, 'subscribe'>, scheduler: Scheduler) {
    this.#scheduler = scheduler
    node.subscribe(({ document }) => {
      for (const resume of this.#paused.get(document) ?? []) resume()
    })
  }

  deadline({ timeoutMs = tokenLimits.tokenWaitMs, signal }: TokenWaitOptions = {}): Deadline {
    if (!Number.isFinite(timeoutMs) || timeoutMs < 0 || timeoutMs > tokenLimits.tokenWaitMsMax) {
      throw new RangeError(`expected timeoutMs from 0 to ${tokenLimits.tokenWaitMsMax}, got ${timeoutMs}`)
    }
    signal?.throwIfAborted()
    return { atMs: this.#scheduler.nowMs() + timeoutMs, signal }
  }

  /**
   * Repeats `attempt` after transient errors, and throws the last one at the deadline.
   * @param isFinal returns true once the attempt may have had an effect, and so must not be repeated.
   */
  async retry<T>(
    document: string,
    deadline: Deadline,
    attempt: () => Promise<T>,
    isFinal = (): boolean => false,
  ): Promise<T> {
    let isCounted = false
    try {
      for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
        deadline.signal?.throwIfAborted()
        try {
          return await attempt()
        } catch (error) {
          if (isFinal() || !transient.has(codeOf(error)) || this.#scheduler.nowMs() >= deadline.atMs) throw error
        }
        if (!isCounted) this.#enter()
        isCounted = true
        await this.#pause(document, pauseMs, deadline)
      }
    } finally {
      if (isCounted) this.#count -= 1
    }
  }

  #enter(): void {
    if (this.#count >= tokenLimits.tokenWaitersMax) {
      throw new TokenError('TOKEN_BUSY', `${this.#count} operations are already waiting for tokens on this node`)
    }
    this.#count += 1
  }

  #pause(document: string, pauseMs: number, { atMs, signal }: Deadline): Promise<void> {
    const paused = this.#paused.get(document) ?? new Set()
    this.#paused.set(document, paused)
    return new Promise((resolve) => {
      const resume = (): void => {
        cancel()
        signal?.removeEventListener('abort', resume)
        paused.delete(resume)
        if (paused.size === 0) this.#paused.delete(document)
        resolve()
      }
      const cancel = this.#scheduler.after(Math.max(0, Math.min(pauseMs, atMs - this.#scheduler.nowMs())), resume)
      signal?.addEventListener('abort', resume)
      paused.add(resume)
    })
  }
}
