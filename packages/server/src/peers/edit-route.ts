/**
 * Routes one document's changes either to the server responsible for it or directly to the store. Changes depend on
 * earlier ones, so the route switches only when none are in flight. If that server fails, its unacknowledged changes
 * are stored locally in order, and duplicates are ignored.
 */
import type { Submission, Verdict } from '@joinery/sync'
import type { Submit } from '../documents/peers.ts'

interface Waiting {
  readonly submission: Submission
  readonly resolve: (verdict: Verdict) => void
  readonly reject: (error: unknown) => void
}

export interface EditRouteOptions {
  /** Stores changes on this server. */
  readonly store: Submit
  /** Returns the server that should store a submission, or undefined for this server. */
  readonly homeFor: (submission: Submission) => string | undefined
  /** Sends a submission to another server. Rejects if that server fails to process it. */
  readonly forward: (server: string, submission: Submission) => Promise<Verdict>
  /** Called when another server takes over the document's writes. */
  readonly onMoved?: () => void
}

export class EditRoute {
  readonly #options: EditRouteOptions
  #home: string | undefined
  /** The submissions in flight, in order. */
  readonly #open = new Set<Waiting>()
  readonly #waiting: Waiting[] = []

  constructor(options: EditRouteOptions) {
    this.#options = options
  }

  submit(submission: Submission): Promise<Verdict> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ submission, resolve, reject })
      this.#advance()
    })
  }

  #advance(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const home = this.#options.homeFor(next.submission)
      if (this.#open.size > 0 && home !== this.#home) return
      if (home !== this.#home && home !== undefined) this.#options.onMoved?.()
      this.#home = home
      this.#waiting.shift()
      this.#open.add(next)
      if (home === undefined) this.#store(next)
      else this.#forward(home, next)
    }
  }

  #forward(home: string, next: Waiting): void {
    this.#options.forward(home, next.submission).then(
      (verdict) => {
        // Ignore a late response if this server has already fallen back to storing the changes itself.
        if (this.#home === home) this.#settle(next, () => next.resolve(verdict))
      },
      () => {
        // Fall back to storing the pending edits locally. `forward` has already logged the failure.
        if (this.#home !== home || !this.#open.has(next)) return
        this.#home = undefined
        for (const each of this.#open) this.#store(each)
      },
    )
  }

  #store(next: Waiting): void {
    this.#options.store(next.submission).then(
      (verdict) => this.#settle(next, () => next.resolve(verdict)),
      (error: unknown) => this.#settle(next, () => next.reject(error)),
    )
  }

  #settle(next: Waiting, end: () => void): void {
    if (!this.#open.delete(next)) return
    end()
    this.#advance()
  }
}
