/** Derives a document's schema from its rules. */
import {
  defineSchema,
  dwFlag,
  ewFlag,
  type FieldSpecs,
  gCounter,
  lww,
  orMap,
  pnCounter,
  type Schema,
  type Spec,
  specOf,
  struct,
} from '@joinery/core'
import { ANY_LEVEL, withLevel } from '@joinery/core/internal'
import { fail } from '../errors.ts'
import type { Rule } from './rule.ts'

/** The root field with the last total of each topic. */
export const TOTALS = 'mqttTotals'

export const leaves: Readonly<Record<Rule['type'], () => Spec>> = {
  lww,
  total: lww,
  ewFlag,
  dwFlag,
  gCounter,
  pnCounter,
}

/** Throws `MQTT_MAP` if two rules give one field different types. */
export function schemaOf(rules: readonly Rule[]): Schema {
  return withLevel(defineSchema({ ...fieldsAt(rules, 0), [TOTALS]: specOf('struct') }), ANY_LEVEL)
}

function fieldsAt(rules: readonly Rule[], depth: number): FieldSpecs {
  const names = new Set(rules.map(({ path }) => path[depth] as string))
  const below = (name: string) => rules.filter(({ path }) => path[depth] === name)
  return Object.fromEntries(Array.from(names, (name) => [name, specAt(below(name), depth + 1)]))
}

function specAt(rules: readonly Rule[], depth: number): Spec {
  const first = rules[0] as Rule
  const kind = kindAt(first, depth)
  const other = rules.find((rule) => kindAt(rule, depth) !== kind)
  if (other)
    fail('MQTT_MAP', `line ${other.line}: expected ${kind} as in line ${first.line}, got ${kindAt(other, depth)}`)
  if (kind === 'struct') return struct(fieldsAt(rules, depth))
  return kind === 'orMap' ? orMap(specAt(rules, depth + 1)) : leaves[kind]()
}

function kindAt({ path, type }: Rule, depth: number) {
  if (depth === path.length) return type
  return typeof path[depth] === 'string' ? 'struct' : 'orMap'
}
