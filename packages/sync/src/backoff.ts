/** Exponential back-off: how long to wait before trying again. */

export interface BackoffRange {
  /** After the first failure; each further one doubles it. */
  readonly minMs: number
  readonly maxMs: number
}

/** Beyond it numbers would become infinite. */
const DOUBLINGS_MAX = 30

/** @param failures in a row, without the first: 0 gives `minMs`. */
export function backoffMs(failures: number, { minMs, maxMs }: BackoffRange): number {
  return Math.min(maxMs, minMs * 2 ** Math.min(failures, DOUBLINGS_MAX))
}

/**
 * A random time between half of a wait and all of it ("equal jitter"), so that clients that lost a server at the same moment do not all
 * reconnect at the same moment.
 * @param random answers a whole number from 0 up to, but not including, the bound.
 */
export function equalJitter(waitMs: number, random: (bound: number) => number): number {
  const half = Math.ceil(waitMs / 2)
  return half + random(half)
}
