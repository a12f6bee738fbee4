/** Exponential back-off: how long to wait before trying again. */

export interface BackoffRange {
  /** Delay after the first failure. Doubles with each further failure. */
  readonly minMs: number
  readonly maxMs: number
}

/** Caps the exponent so that the delay cannot overflow to `Infinity`. */
const DOUBLINGS_MAX = 30

/** Returns the retry delay. `failures` is the number of consecutive failures minus one, so 0 returns `minMs`. */
export function backoffMs(failures: number, { minMs, maxMs }: BackoffRange): number {
  return Math.min(maxMs, minMs * 2 ** Math.min(failures, DOUBLINGS_MAX))
}

/**
 * Returns a random delay between half of `waitMs` and all of it ("equal jitter"), so that clients that lost a server at
 * the same time do not all reconnect at once.
 * @param random returns an integer from 0 up to, but not including, the bound.
 */
export function equalJitter(waitMs: number, random: (bound: number) => number): number {
  const half = Math.ceil(waitMs / 2)
  return half + random(half)
}
