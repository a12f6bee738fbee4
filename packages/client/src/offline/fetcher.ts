/** Runs fetches, and cancels one when the application opens or forgets its document: a copy has only one writer. */
import type { FieldSpecs } from '@joinery/core'
import type { ReplicaOptions } from '../client/context.ts'
import type { ClientParts } from '../client/parts.ts'
import type { Document } from '../document/documents.ts'
import { type Fetched, type FetchRequest, fetchDocument } from './fetch.ts'
import type { OfflineLimits } from './limits.ts'
import { Watchdog } from './watchdog.ts'

const CANCELED = Symbol('canceled')

/** Returns the application's handle of a document, if it has one. */
export function handleOf({ documents }: ClientParts, id: string): Document | undefined {
  return [...documents.living].findLast((each) => each.id === id)
}

export class Fetcher {
  readonly #parts: ClientParts
  readonly #limits: OfflineLimits
  /** For each running fetch, a function that cancels it and waits for its writes. */
  readonly #running = new Map<string, () => Promise<void>>()
  #pausedUntilMs = 0

  constructor(parts: ClientParts, limits: OfflineLimits) {
    this.#parts = parts
    this.#limits = limits
    const { context, documents } = parts
    const [replica, remove] = [context.replica, documents.remove.bind(documents)]
    Object.assign(context, {
      replica: <S extends FieldSpecs>(options: ReplicaOptions<S>) => {
        const canceled = this.#running.get(options.id)?.()
        return replica(canceled ? { ...options, after: canceled.then(() => options.after) } : options)
      },
    })
    documents.remove = (id, run) => remove(id, () => this.#running.get(id)?.().then(run) ?? run())
  }

  pause(): void {
    this.#pausedUntilMs = this.#parts.context.host.nowMs() + this.#limits.pauseMs
  }

  /** Returns undefined if the application is using the document. */
  async fetch(request: FetchRequest, signal: AbortSignal): Promise<Fetched | undefined> {
    const { id, context } = request
    const pauseMs = Math.min(this.#limits.pauseMs, this.#pausedUntilMs - context.host.nowMs())
    if (pauseMs > 0) await new Promise<void>((resolve) => context.host.setTimer(pauseMs, resolve))
    if (handleOf(this.#parts, id) || this.#parts.documents.isEnding(id)) return undefined
    const watchdog = new Watchdog(context.host, this.#limits.fetchTimeoutMs, signal)
    const fetching = fetchDocument(request, watchdog)
    this.#running.set(id, async () => {
      watchdog.abort(CANCELED)
      await fetching.catch(() => {
        // The error is handled below.
      })
    })
    try {
      return await fetching
    } catch (error) {
      if (error === CANCELED) return undefined
      throw error
    } finally {
      this.#running.delete(id)
      watchdog.abort()
    }
  }
}
