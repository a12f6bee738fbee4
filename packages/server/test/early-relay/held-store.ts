/** A store whose commits a test holds back and fails. */
import { memoryStore } from '@joinery/storage/memory'
import type { Commit, Store } from '@joinery/sync'
import { onTestFinished } from 'vitest'

export class HeldStore {
  /** The number of commits that have waited. */
  held = 0
  readonly inner: Store = memoryStore()
  readonly store: Store = new Proxy(this.inner, {
    get: (target, name) => {
      if (name === 'commit') return (commit: Commit) => this.#pass().then(() => target.commit(commit))
      const value: unknown = Reflect.get(target, name, target)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
  #gate: Promise<Error | undefined> | undefined
  #open: ((error: Error | undefined) => void) | undefined

  hold(): void {
    this.#gate = new Promise((resolve) => {
      this.#open = resolve
    })
    onTestFinished(() => this.release())
  }

  /** Lets the waiting commits proceed, or fails them. Later ones succeed. */
  release(error?: Error): void {
    this.#gate = undefined
    this.#open?.(error)
  }

  async #pass(): Promise<void> {
    if (this.#gate) this.held += 1
    const error = await this.#gate
    if (error) throw error
  }
}
