/** Marks that may overlap, such as comments, are stored as `type/id`. `mark()` also takes their bare type. */
import type { JsonValue } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import type { Format } from './formats.ts'

const idOf = (value: JsonValue): JsonValue | undefined => (isObject(value) ? value.id : undefined)

/**
 * The names under which to write a mark. Programs read it under its bare type, so that is used unless it would replace
 * another mark. Null removes all marks of the type.
 */
export function overlappingNames(type: string, value: JsonValue, present: readonly Format[]): Iterable<string> {
  if (value === null)
    return new Set([type, ...present.map(({ name }) => name).filter((name) => name.startsWith(`${type}/`))])
  const id = idOf(value)
  const own = `${type}/${id}`
  const isTaken = present.some(
    ({ name, value: other }) => name === own || (name === type && (idOf(other) ?? id) !== id),
  )
  return [id !== undefined && isTaken ? own : type]
}
