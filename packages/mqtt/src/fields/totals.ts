/** Adds the growth of a device's running total to a field. */
import { type Struct, specOf } from '@joinery/core'
import { fail } from '../errors.ts'
import { rounded } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'
import { leaves } from '../map/schema.ts'
import type { Field } from './field.ts'

/** A smaller decrease is a repeated message or jitter. */
export const isReset = (last: number, total: number): boolean => total < last / 2

export type TotalsState = readonly [
  retained: number,
  peak: number,
  lowest: number | null,
  between: number,
  latest: number | null,
  ceiling: number,
  replayed: number,
  excess: number,
]

/** The totals of one topic since the last change, in constant space. */
export class Totals {
  /** The highest retained total before the first live one. */
  #retained = 0
  /** The highest live total before the first reset. */
  #peak = 0
  /** The lowest live total before the first reset. */
  #lowest = Infinity
  /** The sum of the highest totals between later resets. */
  #between = 0
  /** The highest total since the last reset, if there was one. */
  #latest: number | undefined
  /** The highest total that a reset followed. */
  #ceiling = 0
  /** The highest retained total after the last live one. */
  #replayed = 0
  /** What wrong readings have added. */
  excess = 0

  constructor(total: number, isRetained: boolean) {
    this.add(total, isRetained)
  }

  static from([retained, peak, lowest, between, latest, ceiling, replayed, excess]: TotalsState): Totals {
    const totals = new Totals(retained, true)
    totals.#peak = peak
    totals.#lowest = lowest ?? Infinity
    totals.#between = between
    totals.#latest = latest ?? undefined
    totals.#ceiling = ceiling
    totals.#replayed = replayed
    totals.excess = excess
    return totals
  }

  get state(): TotalsState {
    const [lowest, latest] = [this.#lowest === Infinity ? null : this.#lowest, this.#latest ?? null]
    return [this.#retained, this.#peak, lowest, this.#between, latest, this.#ceiling, this.#replayed, this.excess]
  }

  add(total: number, isRetained: boolean): void {
    if (!isRetained) this.#addLive(total)
    else if (this.#lowest === Infinity) this.#retained = Math.max(this.#retained, total)
    else this.#replayed = Math.max(this.#replayed, total)
  }

  #addLive(total: number): void {
    const last = this.#latest ?? this.#peak
    this.#replayed = 0
    if (isReset(last, total)) {
      this.#ceiling = Math.max(this.#ceiling, last)
      this.#between += this.#latest ?? 0
      this.#latest = total
    } else if (this.#latest === undefined) {
      this.#peak = Math.max(last, total)
      this.#lowest = Math.min(this.#lowest, total)
    } else this.#latest = Math.max(last, total)
  }

  /**
   * Returns the growth since the total `last`, and the total and ceiling to remember.
   * @param ceiling the highest total that a reset has followed. A retained total up to it may be counted already.
   */
  since(last: number, ceiling = 0): { growth: number; total: number; ceiling: number } {
    const start = this.#retained > ceiling ? Math.max(last, this.#retained) : last
    const base = isReset(start, this.#lowest) ? 0 : start
    const peak = Math.max(base, this.#peak)
    const live = this.#latest ?? peak
    const nextCeiling = Math.max(ceiling, this.#ceiling, base < start || this.#latest !== undefined ? start : 0)
    const total = this.#replayed > nextCeiling ? Math.max(live, this.#replayed) : live
    const growth = start - last + (peak - base) + this.#between + (this.#latest ?? 0) + (total - live) - this.excess
    return { growth, total, ceiling: nextCeiling }
  }
}

/** Validates a total. Counters hold whole numbers, so fractions count once they add up. */
export function totalOf({ type }: Rule, value: number): number {
  if (value < 0 || value > Number.MAX_SAFE_INTEGER) fail('MQTT_VALUE', 'expected a total between 0 and 2^53 - 1')
  return type === 'total' ? value : Math.floor(value)
}

interface Target {
  readonly field: Field
  readonly type: Rule['type']
  /** The document's last totals, and the key of this field and topic in them. */
  readonly ledger: Struct
  readonly key: string
  readonly agent: string
}

/** Updates the field and its last total in the same change. Returns whether anything was written. */
export function applyTotals(totals: Totals, { field, type, ledger, key, agent }: Target): boolean {
  const agents = recordIn(ledger, key)
  const [owner = agent] = Object.keys(agents.toJSON() ?? {}).sort()
  if (owner !== agent) fail('MQTT_REFUSED', `the agent ${owner} counts this topic`)
  // Use only the field's own type: a page cannot open a document with a type that its schema lacks.
  const member = (name: string) => recordIn(agents, agent).field(name, leaves[type]()) as unknown as Field
  const last = type === 'total' ? numberIn(member('last')) : numberIn(member('up')) - numberIn(member('down'))
  const lastCeiling = numberIn(member('ceiling'))
  const { growth, total, ceiling } = totals.since(last, lastCeiling)
  if (growth === 0 && total === last && field.value !== undefined) return false
  if (type === 'total') {
    field.set(rounded(numberIn(field) + growth))
    member('last').set(total)
    if (ceiling > lastCeiling) member('ceiling').set(ceiling)
  } else {
    if (growth > 0) field.increment(growth)
    else if (growth < 0 && type === 'pnCounter') field.decrement(-growth)
    if (total !== last) member(total > last ? 'up' : 'down').increment(Math.abs(total - last))
    if (ceiling > lastCeiling) member('ceiling').increment(ceiling - lastCeiling)
  }
  return true
}

const recordIn = (parent: Struct, name: string): Struct => parent.field(name, specOf('struct')) as Struct
const numberIn = ({ value }: Field): number => (typeof value === 'number' ? value : 0)
