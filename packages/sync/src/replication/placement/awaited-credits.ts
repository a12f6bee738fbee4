/** The documents in which a former owner is about to transfer credits to this node. They must not be dropped first. */
import type { NodeId } from '../messages/messages.ts'
import { creditsMsMax } from './limits.ts'
import type { Delays } from './tasks.ts'

export class AwaitedCredits {
  readonly #delays: Delays
  /** By document and giver, the function that cancels the expiry. */
  readonly #awaited = new Map<string, Map<NodeId, () => void>>()

  constructor(delays: Delays) {
    this.#delays = delays
  }

  add(document: string, from: NodeId): void {
    this.delete(document, from)
    const cancel = this.#delays.after(creditsMsMax, () => this.delete(document, from))
    this.#awaited.set(document, (this.#awaited.get(document) ?? new Map<NodeId, () => void>()).set(from, cancel))
  }

  has(document: string, from?: NodeId): boolean {
    const givers = this.#awaited.get(document)
    return givers !== undefined && (from === undefined || givers.has(from))
  }

  delete(document: string, from: NodeId): void {
    const givers = this.#awaited.get(document)
    givers?.get(from)?.()
    if (givers?.delete(from) && givers.size === 0) this.#awaited.delete(document)
  }
}
