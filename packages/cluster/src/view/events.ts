/** Batches watcher events: one event per changed record per tick, however many of its fields changed. */
import type { ClusterEvent } from '../model/types.ts'

/** Receives the events of a cluster. */
export type ClusterListener = (event: ClusterEvent) => void

export class ClusterEvents {
  readonly #listeners = new Set<ClusterListener>()
  #pending = new Map<string, () => ClusterEvent | undefined>()

  watch(listener: ClusterListener): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Queues an event, replacing a pending one with the same `key`. `read` builds or withdraws it when it is sent. */
  add(key: string, read: () => ClusterEvent | undefined): void {
    if (this.#listeners.size === 0) return
    if (this.#pending.size === 0) queueMicrotask(() => this.#send())
    this.#pending.set(key, read)
  }

  /** Tells watchers to read everything again. */
  reset(): void {
    this.add('reset', () => ({ type: 'reset' }))
  }

  #send(): void {
    const reset = this.#pending.get('reset')
    const events = (reset === undefined ? [...this.#pending.values()] : [reset]).flatMap((read) => read() ?? [])
    this.#pending = new Map()
    for (const listener of this.#listeners) for (const event of events) listener(event)
  }
}
