/**
 * Has provisional changes delivered if their author does not send them. A change is lost if the server refuses it, or
 * if it stays undelivered for `waitMs`, and a new subscription on the same connection then shows that it is missing.
 */
import type { FieldSpecs } from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import { recordOf } from './changes.ts'
import type { Ledger } from './ledger.ts'
import { provisionalLimits } from './limits.ts'
import type { Courier } from './types.ts'

interface LateOptions {
  readonly host: Host
  readonly waitMs: number
  readonly ledger: Pick<Ledger<FieldSpecs>, 'pending' | 'leading' | 'overtaken'>
  readonly courier: Courier | undefined
  readonly resubscribe: () => void
}

interface Wait {
  readonly change: LocalChange
  readonly connection: object
  leftMs: number
  isOver: boolean
  cancel?: () => void
}

export class LateChanges {
  readonly #options: LateOptions
  #wait: Wait | undefined
  /** The order of the last change that was pending when one was late. Those up to it are delivered without delay. */
  #lateUpTo = 0

  constructor(options: LateOptions) {
    this.#options = options
  }

  /** Returns whether the change is lost, and otherwise pursues it. Call only while the subscription has caught up. */
  check(change: LocalChange, connection: object): boolean {
    if (this.#wait?.change === change && this.#wait.connection === connection) return this.#wait.isOver
    this.clear()
    const wait = { change, connection, leftMs: this.#options.waitMs, isOver: false }
    this.#wait = wait
    if (change.order <= this.#lateUpTo) void this.#deliver(wait, 0)
    else this.#deliverAfter(wait, 0)
    return false
  }

  clear(): void {
    this.#wait?.cancel?.()
    this.#wait = undefined
  }

  #deliverAfter(wait: Wait, lastDelayMs: number): void {
    const { host, ledger } = this.#options
    const { deliverAfterMs, waitMsMax } = provisionalLimits
    const delayMs = Math.min(Math.max(2 * lastDelayMs, deliverAfterMs), waitMsMax, wait.leftMs || Infinity)
    wait.cancel = host.setTimer(delayMs, () => {
      this.#lateUpTo = ledger.pending.provisional.at(-1)?.order ?? 0
      void this.#deliver(wait, delayMs)
    })
  }

  async #deliver(wait: Wait, waitedMs: number): Promise<void> {
    const { courier, ledger, resubscribe } = this.#options
    const changes = ledger.leading.map(recordOf)
    const outcome = courier && changes.length > 0 ? await courier.deliver(changes) : 'undeliverable'
    if (wait !== this.#wait) return
    wait.leftMs = Math.max(0, wait.leftMs - waitedMs)
    const isDue = wait.leftMs === 0 || (outcome === 'undeliverable' && ledger.overtaken.has(nameOf(wait.change)))
    wait.isOver = outcome === 'refused' || (outcome !== 'done' && isDue)
    if (wait.isOver) resubscribe()
    else this.#deliverAfter(wait, waitedMs)
  }
}
