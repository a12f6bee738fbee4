/** The forks that a node has found, oldest first. */
import type { Fork } from '../documents/fork-policy.ts'
import { nameOfKey } from '../documents/replica.ts'
import { forksListedMax } from '../limits.ts'

export class ForkList {
  readonly #forks = new Map<string, Fork>()

  get all(): readonly Fork[] {
    return [...this.#forks.values()]
  }

  /** Adds a fork. Returns false if it was already listed. */
  add(fork: Fork): boolean {
    const name = `${fork.actor} ${nameOfKey(fork.life)}`
    const isNew = !this.#forks.has(name)
    this.#forks.set(name, fork)
    const [oldest] = this.#forks.keys()
    if (this.#forks.size > forksListedMax && oldest !== undefined) this.#forks.delete(oldest)
    return isNew
  }
}
