/** Combines the values that go to one topic into one message. */
import type { JsonValue } from '@joinery/core'
import { canCombine, deviceValueOf, type PayloadPart } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'

/** A field with a value, as one rule names it. */
export interface Source {
  readonly rule: Rule
  readonly captures: readonly string[]
  readonly path: readonly string[]
  readonly key: string
  readonly value: JsonValue
}

export interface Publication {
  readonly topic: string
  /** The rule of the first part. All parts agree with it on `retain`. */
  readonly rule: Rule
  readonly parts: (PayloadPart & { readonly key: string })[]
}

/** Adds a value to a message, if it fits there. Throws `MQTT_VALUE`. */
export function addTo({ parts }: Publication, { rule, key, value }: Source): boolean {
  const fits = parts.every((part) => part.rule.retain === rule.retain && canCombine(part.rule, rule))
  if (fits) parts.push({ rule, key, value: deviceValueOf(rule, value) })
  return fits
}

export class Publications {
  readonly #byTopic = new Map<string, Publication[]>()

  get all(): Publication[] {
    return [...this.#byTopic.values()].flat()
  }

  /** Returns the message that has taken the value. Throws `MQTT_VALUE`. */
  add(topic: string, source: Source): Publication {
    const known = this.#byTopic.get(topic) ?? []
    const shared = known.find((publication) => addTo(publication, source))
    if (shared !== undefined) return shared
    const own = { topic, rule: source.rule, parts: [] }
    addTo(own, source)
    this.#byTopic.set(topic, [...known, own])
    return own
  }
}
