/** A token bucket rate limiter with a burst size and a sustained rate per second. */
export class TokenBucket {
  readonly #perSecond: number
  readonly #creditMax: number
  /** Available tokens in thousandths, so that refills use integer arithmetic without rounding errors. */
  #credit: number
  #atMs: number

  /** @param burst the bucket's capacity in tokens. The bucket starts full. */
  constructor(perSecond: number, burst: number, nowMs: number) {
    this.#perSecond = perSecond
    this.#creditMax = burst * TOKEN
    this.#credit = this.#creditMax
    this.#atMs = nowMs
  }

  /** Takes a token and returns 0. If there is none, returns the milliseconds until one is available. */
  take(nowMs: number): number {
    // If the clock was set back, treat it as no time having passed.
    const passedMs = Math.max(0, nowMs - this.#atMs)
    this.#atMs = nowMs
    this.#credit = Math.min(this.#creditMax, this.#credit + passedMs * this.#perSecond)
    if (this.#credit < TOKEN) return Math.ceil((TOKEN - this.#credit) / this.#perSecond)
    this.#credit -= TOKEN
    return 0
  }

  /** Takes tokens unconditionally. The balance may go negative, which delays later calls to `take`. */
  spend(tokens: number): void {
    this.#credit -= Math.ceil(tokens * TOKEN)
  }
}

/** Credit per token. At a rate of one token per second, each millisecond earns one credit. */
const TOKEN = 1000
