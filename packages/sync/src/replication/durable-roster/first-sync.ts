/** Tells from the comparisons with peers when a node has caught up with one of them. */
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'

/** A node compares this long after the last repair, instead of waiting for the next round. */
const SETTLE_MS = 100
/** The number of shortest anti-entropy intervals without a repair after which a difference is due to new writes. */
const QUIET_INTERVALS = 10

export class FirstSync {
  readonly #context: Context
  readonly #compare: (peer: NodeId) => void
  /** The first digest since the last repair: when it arrived, and the number of its documents. */
  #quiet: { readonly sinceMs: number; readonly count: number } | undefined
  #next: { readonly peer: NodeId; readonly dueMs: number } | undefined

  constructor(context: Context, compare: (peer: NodeId) => void) {
    this.#context = context
    this.#compare = compare
  }

  get dueMs(): number {
    return this.#next?.dueMs ?? Infinity
  }

  wake(): void {
    const next = this.#next
    if (next === undefined || next.dueMs > this.#context.nowMs) return
    this.#next = undefined
    this.#compare(next.peer)
  }

  compareSoon(peer: NodeId): void {
    this.#next ??= { peer, dueMs: this.#context.nowMs }
  }

  repaired(by: NodeId): void {
    this.#quiet = undefined
    this.#next = { peer: by, dueMs: this.#context.nowMs + SETTLE_MS }
  }

  /** Takes a digest that differs. The digests of a busy cluster are never equal, so the end of repairs must suffice. */
  isCaughtUp(ownCount: number, peerCount: number): boolean {
    const { nowMs, limits } = this.#context
    this.#quiet ??= { sinceMs: nowMs, count: peerCount }
    return nowMs >= this.#quiet.sinceMs + QUIET_INTERVALS * limits.antiEntropyMinMs && ownCount >= this.#quiet.count
  }
}
