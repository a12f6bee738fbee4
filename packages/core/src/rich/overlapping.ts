/** Marks that may overlap, such as comments, are stored as `type/id`. `mark()` also accepts the type alone. */
import type { JsonValue } from '../codec/json.ts'
import { isObject } from '../codec/json-shapes.ts'
import type { Format } from './formats.ts'

const idOf = (value: JsonValue): JsonValue | undefined => (isObject(value) ? value.id : undefined)

/**
 * Returns the format names under which to write a mark. Applications look marks up by type, so `type/id` is used only
 * to avoid replacing another mark. A null value removes all marks of the type.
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
