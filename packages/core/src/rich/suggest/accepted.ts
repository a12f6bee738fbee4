/** Accepting a formatting suggestion applies only what its author changed, keeping later edits to other attributes. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import type { NodeHead, PlacedBlock } from '../blocks.ts'
import { membersOf } from '../merge/attributes.ts'
import type { Range } from '../runs.ts'

type Value = JsonValue | undefined

/** @param was the value that the author saw; undefined if the suggestion did not record it. */
export function acceptedValue(present: Value, was: Value, wanted: JsonValue): JsonValue {
  if (was === undefined || !isObject(present) || !isObject(wanted)) return wanted
  const former = membersOf(was)
  const members = Object.keys({ ...present, ...wanted }).flatMap((name) => {
    const [before = null, after] = [former[name], wanted[name]]
    const value = isSameJson(before, after ?? null)
      ? present[name]
      : after && acceptedValue(present[name], before, after)
    return value === undefined ? [] : [[name, value]]
  })
  return Object.fromEntries(members)
}

export const headJson = ({ type, attrs = {} }: NodeHead): JsonValue => ({ type, attrs })

export function acceptedHead(present: NodeHead, was: Value, wanted: NodeHead): Required<NodeHead> {
  // If the block now has neither its original nor the suggested type, discard its current attributes.
  const isThirdType = new Set([present.type, membersOf(was).type, wanted.type]).size === 3
  return acceptedValue(
    headJson(present),
    isThirdType ? undefined : was,
    headJson(wanted),
  ) as unknown as Required<NodeHead>
}

/** Returns the value of a mark in each run of a range. */
export function markValues(blocks: readonly PlacedBlock[], range: Range, name: string): [Range, JsonValue][] {
  return blocks.flatMap(({ from, runs }) => {
    let at = from
    return runs.flatMap(({ text, marks }): [Range, JsonValue][] => {
      const [start, end] = [Math.max(at, range.start), Math.min(at + text.length, range.end)]
      at += text.length
      return start < end ? [[{ start, end }, marks[name] ?? null]] : []
    })
  })
}
