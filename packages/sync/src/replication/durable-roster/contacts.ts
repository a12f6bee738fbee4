/** When this node last matched each peer, and since when a peer has been unreachable. Both begin anew at a start. */
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'

/** An outage counts after this many probe intervals. A shorter one is a restart, or a refuted suspicion. */
const PROBES_MIN = 10

export class Contacts {
  readonly #context: Context
  readonly #matchedMs = new Map<NodeId, number>()
  readonly #lostMs = new Map<NodeId, number>()

  constructor(context: Context) {
    this.#context = context
  }

  matched(node: NodeId): void {
    this.#matchedMs.set(node, this.#context.nowMs)
  }

  lost(node: NodeId): void {
    if (!this.#lostMs.has(node)) this.#lostMs.set(node, this.#context.nowMs)
  }

  found(node: NodeId): void {
    const downMs = this.downMs(node)
    this.#lostMs.delete(node)
    if (downMs > 0) this.#context.emit({ type: 'returned', node, downMs })
  }

  forget(node: NodeId): void {
    this.#lostMs.delete(node)
  }

  /** Returns undefined if the two nodes have not matched since this one started. */
  sinceMatchMs(node: NodeId): number | undefined {
    const atMs = this.#matchedMs.get(node)
    return atMs === undefined ? undefined : this.#context.nowMs - atMs
  }

  downMs(node: NodeId): number {
    const { nowMs, limits } = this.#context
    const ms = nowMs - (this.#lostMs.get(node) ?? nowMs)
    return ms < PROBES_MIN * limits.probeMs ? 0 : ms
  }

  get longestDownMs(): number {
    return this.#lostMs.keys().reduce((longest, node) => Math.max(longest, this.downMs(node)), 0)
  }
}
