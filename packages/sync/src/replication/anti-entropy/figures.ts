/** Anti-entropy statistics for status pages, metrics and alerts. */
import type { NodeId } from '../messages/messages.ts'

export interface AntiEntropyFigures {
  /** Number of comparisons that this node started. */
  readonly rounds: number
  /** Number of comparisons that the peer answered. Any later message from the peer counts as an answer. */
  readonly answered: number
  /** Number of comparisons after which the peer sent nothing for `ANSWER_MS`. */
  readonly failed: number
  /** Number of differences that were found and resolved. */
  readonly syncs: number
  /** Total time spent resolving differences, each from its detection until a comparison finds no difference. */
  readonly syncMs: number
  /** How long the current difference has been unresolved, or a node unreachable; 0 if neither is the case. */
  readonly differsMs: number
}

/** Response timeout. Longer than a round trip to the other side of the world, with a retransmission. */
const ANSWER_MS = 5_000

export class ComparisonFigures {
  #rounds = 0
  #answered = 0
  #failed = 0
  #syncs = 0
  #syncMs = 0
  /** When each unresolved difference was found: in the shards shared with a peer, or else in the common documents. */
  readonly #differences = new Map<NodeId | undefined, number>()
  /** The start time of each peer's oldest unanswered comparison. */
  readonly #open = new Map<NodeId, number>()

  begun(to: NodeId, nowMs: number): void {
    this.#rounds += 1
    if (!this.#open.has(to)) this.#open.set(to, nowMs)
    this.#expire(nowMs)
  }

  heard(from: NodeId): void {
    if (this.#open.delete(from)) this.#answered += 1
  }

  #expire(nowMs: number): void {
    for (const [node, sinceMs] of this.#open) {
      if (nowMs - sinceMs < ANSWER_MS) continue
      this.#open.delete(node)
      this.#failed += 1
    }
  }

  differs(nowMs: number, peer?: NodeId): void {
    if (!this.#differences.has(peer)) this.#differences.set(peer, nowMs)
  }

  equal(nowMs: number, peer?: NodeId): void {
    const sinceMs = this.#differences.get(peer)
    if (sinceMs === undefined) return
    this.#syncs += 1
    this.#syncMs += nowMs - sinceMs
    this.#differences.delete(peer)
  }

  /** Forgets the difference from a peer that is down or no longer shares a shard. */
  abandon(peer: NodeId): void {
    this.#differences.delete(peer)
  }

  figures(nowMs: number): AntiEntropyFigures {
    this.#expire(nowMs)
    return {
      rounds: this.#rounds,
      answered: this.#answered,
      failed: this.#failed,
      syncs: this.#syncs,
      syncMs: this.#syncMs,
      differsMs: nowMs - Math.min(nowMs, ...this.#differences.values()),
    }
  }
}
