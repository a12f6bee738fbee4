/**
 * Decides when a provisional change has not reached the server in time. A dead connection can look live for a while, so
 * the change is given up only after a new subscription on the same connection has shown that the server lacks it.
 */
import type { Host } from '@joinery/http-client/common'
import type { LocalChange } from '../local/pending-changes.ts'

interface DeadlineOptions {
  readonly host: Host
  readonly waitMs: number
  readonly resubscribe: () => void
}

export class Deadline {
  readonly #options: DeadlineOptions
  #awaited: { readonly change: LocalChange; readonly connection: object; isOverdue: boolean } | undefined
  #cancel: (() => void) | undefined

  constructor(options: DeadlineOptions) {
    this.#options = options
  }

  /** Returns whether the change is lost, and otherwise waits for it. Call only while the subscription has caught up. */
  check(change: LocalChange, connection: object): boolean {
    const { host, waitMs, resubscribe } = this.#options
    if (this.#awaited?.change === change && this.#awaited.connection === connection) return this.#awaited.isOverdue
    this.clear()
    const awaited = { change, connection, isOverdue: false }
    this.#awaited = awaited
    this.#cancel = host.setTimer(waitMs, () => {
      awaited.isOverdue = true
      resubscribe()
    })
    return false
  }

  clear(): void {
    this.#cancel?.()
    this.#cancel = undefined
    this.#awaited = undefined
  }
}
