/**
 * A mark is stored in full, but lists the attributes that its author left unchanged. These are read from the older
 * overlapping formats, so undoing or removing those formats still takes effect.
 */
import { isSameJson } from '../../codec/difference.ts'
import { isArray } from '../../codec/json-shapes.ts'
import type { Value } from '../formats.ts'
import { membersOf } from './attributes.ts'

const inherits = ({ history }: Value, name: string): boolean =>
  isArray(history?.inherited) && history.inherited.includes(name)

export const hasSameAttribute = (a: Value, b: Value, name: string): boolean =>
  isSameJson(membersOf(a.value)[name], membersOf(b.value)[name] ?? null)

/** Whether `newer` inherits an attribute that was originally set by `older`. */
export const isSource = (older: Value, newer: Value, inherited: readonly string[]): boolean =>
  inherited.some((name) => !inherits(older, name) && hasSameAttribute(older, newer, name))

export function withInherited(older: Value | undefined, newer: Value): Value {
  if (!newer.history?.inherited) return newer
  const entries = Object.keys(membersOf(newer.value)).flatMap((name) => {
    const value = membersOf((inherits(newer, name) ? older : newer)?.value)[name]
    return value === undefined ? [] : [[name, value]]
  })
  return { ...newer, value: Object.freeze(Object.fromEntries(entries)) }
}
