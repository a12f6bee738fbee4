/** The time that a suspected member has to respond. It shrinks as more nodes confirm the suspicion. */
import type { NodeId } from '../messages/messages.ts'

/** Number of confirmations at which the timeout reaches its minimum. */
const CONFIRMATIONS = 3
/** Ratio of the maximum timeout to the minimum. */
const LONGEST = 6

export class Suspicion {
  readonly #startMs: number
  readonly #shortestMs: number
  readonly #others = new Set<NodeId>()

  /** @param members the cluster size. Updates take longer to spread in a larger cluster. */
  constructor(startMs: number, probeMs: number, members: number) {
    this.#startMs = startMs
    this.#shortestMs = 4 * Math.max(1, Math.log10(Math.max(1, members))) * probeMs
  }

  confirm(by: NodeId): void {
    if (this.#others.size < CONFIRMATIONS) this.#others.add(by)
  }

  /** When the member is declared dead. */
  get endMs(): number {
    const share = Math.log(this.#others.size + 1) / Math.log(CONFIRMATIONS + 1)
    const longest = LONGEST * this.#shortestMs
    return this.#startMs + longest - share * (longest - this.#shortestMs)
  }
}
