/**
 * Streams a document's value and its changes as JSON Patch to HTTP-only clients. Each patch is computed once for all
 * clients. Changes made while a large value is being diffed go into the next event.
 */
import type { Follower, RefusalCode, Scheduler } from '@joinery/sync'
import type { DocumentValue, ValueEvent } from '../types.ts'
import { diffJson } from './json-patch.ts'

type Listener = (event: ValueEvent) => void

/** The length of the pause after each diff, as a multiple of the time that the diff took. */
const REST = 4

export class ValueStream implements Follower {
  readonly needsAfter: number = Number.POSITIVE_INFINITY
  readonly #read: () => Promise<DocumentValue>
  readonly #scheduler: Scheduler
  readonly #listeners = new Set<Listener>()
  #last: DocumentValue | undefined
  #busy = false
  #again = false

  constructor(read: () => Promise<DocumentValue>, scheduler: Scheduler) {
    this.#read = read
    this.#scheduler = scheduler
  }

  get size(): number {
    return this.#listeners.size
  }

  /**
   * Subscribes a listener to changes after the value `now`. If the next patch is based on a different version, the
   * listener gets a full snapshot instead.
   */
  listen(now: DocumentValue, listener: Listener): () => void {
    let version = now.version
    const own: Listener = (event) => {
      if (event.kind === 'patch' && event.value.version <= version) return
      const follows = event.kind !== 'patch' || event.from === version
      if (event.kind !== 'end') version = event.value.version
      listener(follows ? event : { kind: 'snapshot', value: event.value })
    }
    if (this.#listeners.size === 0) this.#last = now
    this.#listeners.add(own)
    this.wake()
    return () => this.#listeners.delete(own)
  }

  wake(): void {
    if (this.#listeners.size === 0) return
    this.#again = true
    if (!this.#busy) void this.#run()
  }

  ended(code: RefusalCode): void {
    this.#tell({ kind: 'end', code })
    this.#listeners.clear()
    this.#last = undefined
  }

  async #run(): Promise<void> {
    this.#busy = true
    try {
      while (this.#again && this.#listeners.size > 0) {
        this.#again = false
        const startedMs = this.#scheduler.nowMs()
        await this.#compare()
        const waitMs = REST * (this.#scheduler.nowMs() - startedMs)
        if (waitMs > 0) await new Promise<void>((resolve) => this.#scheduler.after(waitMs, resolve))
      }
    } catch {
      // The document is gone, or the store failed. End the stream; the next read reports the cause.
      this.ended('unavailable')
    } finally {
      this.#busy = false
    }
  }

  async #compare(): Promise<void> {
    const before = this.#last
    const value = await this.#read()
    if (before === undefined || before.version === value.version) return
    this.#last = value
    this.#tell({ kind: 'patch', from: before.version, value, patch: diffJson(before.value, value.value) })
  }

  #tell(event: ValueEvent): void {
    for (const listener of [...this.#listeners]) listener(event)
  }
}
