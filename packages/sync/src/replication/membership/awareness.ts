/**
 * Tracks this node's own health (Lifeguard: Dadgar, Phillips, Currey, 2018). A slow node misses replies, so it waits
 * longer before suspecting others.
 */
const WORST = 8

export class Awareness {
  #score = 0

  /** The multiplier applied to timeouts. */
  get factor(): number {
    return 1 + this.#score
  }

  /** Records that a probe was answered in time. */
  well(): void {
    this.#score = Math.max(0, this.#score - 1)
  }

  /** Records that a probe timed out, or that another node suspected this one. */
  badly(): void {
    this.#score = Math.min(WORST, this.#score + 1)
  }
}
