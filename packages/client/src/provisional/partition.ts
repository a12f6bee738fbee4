import type { LocalChange } from '../local/pending-changes.ts'
import { isOfNode } from '../local/unsent.ts'

/** Divides a pending list by author. Such a list is only appended to or replaced, so each change is visited once. */
export class Partition {
  readonly own: LocalChange[] = []
  readonly provisional: LocalChange[] = []
  provisionalBytes = 0
  readonly #device: { readonly nodeId: string }
  readonly #pending: readonly LocalChange[]

  constructor(device: { readonly nodeId: string }, pending: readonly LocalChange[] = []) {
    this.#device = device
    this.#pending = pending
  }

  /** Returns the partition of `pending`, which is this object unless the list was replaced. */
  of(pending: readonly LocalChange[]): Partition {
    if (pending !== this.#pending) return new Partition(this.#device, pending).of(pending)
    for (let i = this.own.length + this.provisional.length; i < pending.length; i += 1) {
      this.#add(pending[i] as LocalChange)
    }
    return this
  }

  #add(change: LocalChange): void {
    if (isOfNode(change.actor, this.#device.nodeId)) this.own.push(change)
    else {
      this.provisional.push(change)
      this.provisionalBytes += change.bytes.length
    }
  }
}
