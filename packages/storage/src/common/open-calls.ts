import { StoreError } from '@joinery/sync/internal/store'
import type { Answer } from './adapter.ts'

/** Refuses the calls of a closed store, and makes `close` wait for those that have begun. */
export class OpenCalls {
  readonly #underWay = new Set<unknown>()
  readonly #release: () => Promise<void>
  #closing: Promise<void> | undefined

  /** @param release runs once, when no call is under way any more. */
  constructor(release: () => Promise<void>) {
    this.#release = release
  }

  requireOpen(): void {
    if (this.#closing) throw new StoreError('STORE_CLOSED', 'the store was closed')
  }

  async run<R>(call: () => Answer<R>): Promise<R> {
    this.requireOpen()
    const answer = call()
    this.#underWay.add(answer)
    try {
      return await answer
    } finally {
      this.#underWay.delete(answer)
    }
  }

  /** Waits for the calls that are under way. Their errors go to their own callers. */
  close(): Promise<void> {
    this.#closing ??= Promise.allSettled(this.#underWay).then(this.#release)
    return this.#closing
  }
}
