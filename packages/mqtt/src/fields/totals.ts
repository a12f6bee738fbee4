/** Adds the growth of a device's running total to a field. */
import { type Struct, specOf } from '@joinery/core'
import { fail } from '../errors.ts'
import { rounded } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'
import { leaves } from '../map/schema.ts'
import type { Field } from './field.ts'

/** A smaller decrease is a repeated message or jitter. */
const isReset = (last: number, total: number): boolean => total < last / 2

/** The totals of one topic since the last change, in constant space. */
export class Totals {
  /** The highest total before the first reset. */
  #peak: number
  /** The sum of the highest totals between later resets. */
  #between = 0
  /** The highest total since the last reset, if there was one. */
  #latest: number | undefined
  /** The lowest total before the first reset that was not a retained message. */
  #lowest: number

  constructor(total: number, isRetained: boolean) {
    this.#peak = total
    this.#lowest = isRetained ? Infinity : total
  }

  add(total: number, isRetained: boolean): void {
    const last = this.#latest ?? this.#peak
    if (!isRetained && isReset(last, total)) {
      this.#between += this.#latest ?? 0
      this.#latest = total
    } else if (this.#latest === undefined) {
      this.#peak = Math.max(last, total)
      if (!isRetained) this.#lowest = Math.min(this.#lowest, total)
    } else if (!isRetained) this.#latest = Math.max(last, total)
  }

  /** Returns the growth since the total `last`, and the total to remember. */
  since(last: number): { growth: number; total: number } {
    const base = isReset(last, this.#lowest) ? 0 : last
    const peak = Math.max(base, this.#peak)
    return { growth: peak - base + this.#between + (this.#latest ?? 0), total: this.#latest ?? peak }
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
  const { growth, total } = totals.since(last)
  if (growth === 0 && total === last && field.value !== undefined) return false
  if (type === 'total') {
    field.set(rounded(numberIn(field) + growth))
    member('last').set(total)
  } else {
    if (growth > 0) field.increment(growth)
    if (total !== last) member(total > last ? 'up' : 'down').increment(Math.abs(total - last))
  }
  return true
}

const recordIn = (parent: Struct, name: string): Struct => parent.field(name, specOf('struct')) as Struct
const numberIn = ({ value }: Field): number => (typeof value === 'number' ? value : 0)
