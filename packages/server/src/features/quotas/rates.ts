/** A token bucket rate limiter for each tenant, which allows bursts of one second's worth of operations. */
import type { Allowance } from './types.ts'

interface Rate {
  /** The number of operations currently allowed. Can be negative after a large request. */
  credit: number
  atMs: number
  /** The number of operations since the last call to `look`. */
  count: number
}

/** Bounds memory use, because callers can use arbitrary tenant names on a server without keys. */
const TENANTS_MAX = 10_000

/** The credit needed for one operation. Just under 1, so that rounding cannot fail a correctly timed retry. */
const WHOLE = 1 - 1e-9

export class Rates {
  readonly #nowMs: () => number
  readonly #rates = new Map<string, Rate>()
  #lookedMs: number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
    this.#lookedMs = nowMs()
  }

  /** Charges operations to a tenant's bucket. `max`, the allowed operations per second, may differ between calls. */
  spend(tenant: string, { operations, max, isAllowed = false }: Spending): Allowance {
    const atMs = this.#nowMs()
    const rate = this.#rates.get(tenant) ?? this.#begin(tenant, max)
    const passedS = Math.max(0, atMs - rate.atMs) / 1000
    // Let credit reach at least 1, or servers that split a low rate could never allow an operation.
    rate.credit = Math.min(max === 0 ? 0 : Math.max(1, max), rate.credit + passedS * max)
    rate.atMs = atMs
    // One credit is enough to admit a request of any size. Later requests wait until the deficit is repaid.
    const waitMs = rate.credit >= WHOLE || isAllowed ? 0 : waitOf(1 - rate.credit, max)
    if (waitMs === 0) {
      rate.credit -= operations
      rate.count += operations
    }
    return { max, available: Math.max(0, Math.floor(rate.credit)), waitMs }
  }

  /** Counts operations for a tenant that has no rate limit. */
  count(tenant: string, operations: number): void {
    const rate = this.#rates.get(tenant) ?? this.#begin(tenant, Number.POSITIVE_INFINITY)
    rate.count += operations
  }

  #begin(tenant: string, max: number): Rate {
    if (this.#rates.size >= TENANTS_MAX) this.#rates.clear()
    const rate = { credit: max, atMs: this.#nowMs(), count: 0 }
    this.#rates.set(tenant, rate)
    return rate
  }

  /** Returns each active tenant's operations per second since the last call, and evicts idle tenants. */
  look(): ReadonlyMap<string, number> {
    const nowMs = this.#nowMs()
    const passedS = Math.max(1, nowMs - this.#lookedMs) / 1000
    this.#lookedMs = nowMs
    const seen = new Map<string, number>()
    for (const [tenant, rate] of this.#rates) {
      if (rate.count > 0) seen.set(tenant, Math.round(rate.count / passedS))
      else if (rate.credit >= 0) this.#rates.delete(tenant)
      rate.count = 0
    }
    return seen
  }
}

interface Spending {
  readonly operations: number
  readonly max: number
  readonly isAllowed?: boolean | undefined
}

/** The longest retry delay reported to a client. */
const WAIT_MS_MAX = 60_000

function waitOf(missing: number, max: number): number {
  return max === 0 ? WAIT_MS_MAX : Math.min(WAIT_MS_MAX, Math.ceil((missing / max) * 1000))
}
