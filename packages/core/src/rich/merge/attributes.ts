/**
 * Attributes are stored as one value but merged individually, so each write includes a timestamp per attribute. Older
 * releases ignore these timestamps and use all attributes of the latest write.
 */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import type { Attributes } from '../blocks.ts'

export type Numbers = Readonly<Record<string, number>>

export interface Timed {
  readonly attrs: Attributes
  readonly times: Numbers
}

export const membersOf = (value: JsonValue | undefined): Attributes => (isObject(value) ? value : {})

/** Merges objects by taking the maximum of each property. Non-numeric values are ignored. */
export function maxima(...all: readonly (JsonValue | undefined)[]): Numbers {
  const found = new Map<string, number>()
  for (const [name, value] of all.flatMap((each) => Object.entries(membersOf(each)))) {
    if (typeof value === 'number') found.set(name, Math.max(value, found.get(name) ?? 0))
  }
  return Object.fromEntries(found)
}

/** Returns the per-attribute timestamps for `next`, with changed attributes set to `now`. */
export function timesAfter({ attrs, times }: Timed, next: Attributes, now: number): Numbers {
  const changed = Object.keys({ ...attrs, ...next }).filter(
    (name) => !isSameJson(attrs[name] ?? null, next[name] ?? null),
  )
  return maxima(times, ...changed.map((name) => ({ [name]: now })))
}

export function mergeAttributes(older: Timed, newer: Timed): Timed {
  const entries = Object.keys({ ...newer.attrs, ...older.attrs }).flatMap((name) => {
    const { attrs } = (older.times[name] ?? 0) > (newer.times[name] ?? 0) ? older : newer
    return Object.hasOwn(attrs, name) ? [[name, attrs[name]]] : []
  })
  return { attrs: Object.freeze(Object.fromEntries(entries)), times: maxima(older.times, newer.times) }
}
