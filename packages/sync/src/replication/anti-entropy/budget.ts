/**
 * Rate-limits repair traffic per peer, so that catching up a long-absent node does not delay new changes. Messages over
 * the budget are dropped, not queued, because the peer requests them again.
 */
import { TokenBucket } from '../../session/server/token-bucket.ts'
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'

/** Bytes per token. */
const TOKEN_BYTES = 1024

export class RepairBudget {
  readonly #context: Context
  readonly #buckets = new Map<NodeId, TokenBucket>()

  constructor(context: Context) {
    this.#context = context
  }

  /** Returns whether `bytes` may be sent to the peer now, and if so charges them to its budget. */
  take(to: NodeId, bytes: number): boolean {
    const { nowMs } = this.#context
    const bucket = this.#bucketOf(to)
    if (bucket.take(nowMs) > 0) return false
    bucket.spend(bytes / TOKEN_BYTES)
    return true
  }

  #bucketOf(node: NodeId): TokenBucket {
    const known = this.#buckets.get(node)
    if (known !== undefined) return known
    const { repairBytesPerSecondMax, repairBurstBytesMax, membersMax } = this.#context.limits
    const perSecond = repairBytesPerSecondMax / TOKEN_BYTES
    const bucket = new TokenBucket(perSecond, repairBurstBytesMax / TOKEN_BYTES, this.#context.nowMs)
    // Bounds memory as peers come and go. New buckets start full, so clearing only allows one extra burst.
    if (this.#buckets.size >= membersMax) this.#buckets.clear()
    this.#buckets.set(node, bucket)
    return bucket
  }
}
