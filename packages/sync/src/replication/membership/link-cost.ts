/** Turns round-trip times and losses into a cost range, so that noise is not mistaken for a difference. */
import type { LinkCost } from '../messages/messages.ts'

/** A ping without a reply within this time counts as lost. */
export const LOST_AFTER_MS = 2_000
const SAMPLES_MIN = 3
/** A cost is clearly higher than another if it exceeds it by this factor and this margin. */
const CLEAR_FACTOR = 1.2
const CLEAR_MS = 10

/**
 * Returns the mean cost of a round trip, plus and minus two standard errors. Ignores the worst sample, which may
 * include a handshake or a pause of the process.
 * @param samples round-trip times, undefined for lost pings.
 * @param lossMs what a loss adds to a round trip.
 */
export function costOf(samples: readonly (number | undefined)[], lossMs: number): LinkCost | undefined {
  if (samples.length < SAMPLES_MIN) return undefined
  const answered = samples.filter((ms) => ms !== undefined)
  const lostMs = (answered.length === 0 ? LOST_AFTER_MS : mean(answered)) + lossMs
  const costs = samples.map((ms) => ms ?? lostMs).sort((a, b) => a - b)
  costs.pop()
  const meanMs = mean(costs)
  const errorMs = 2 * Math.sqrt(mean(costs.map((ms) => (ms - meanMs) ** 2)) / (costs.length - 1))
  return { lowMs: Math.floor(Math.max(costs[0] as number, meanMs - errorMs)), highMs: Math.ceil(meanMs + errorMs) }
}

/** Returns false if either cost is unknown. */
export function isClearlyWorse(cost: LinkCost | undefined, other: LinkCost | undefined): boolean {
  return cost !== undefined && other !== undefined && cost.lowMs > CLEAR_FACTOR * other.highMs + CLEAR_MS
}

/** Returns the cost of a path over two links. */
export function inSeries(a: LinkCost | undefined, b: LinkCost | undefined): LinkCost | undefined {
  return a && b && { lowMs: a.lowMs + b.lowMs, highMs: a.highMs + b.highMs }
}

/** Returns the cost with the lower upper bound. */
export function cheaper(a: LinkCost | undefined, b: LinkCost | undefined): LinkCost | undefined {
  return a === undefined || (b !== undefined && b.highMs < a.highMs) ? b : a
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
