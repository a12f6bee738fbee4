/** Writes a value as `json()` does, but keeps the identity of the list elements tracked in `context.lineage`. */
import { type Container, Json, type JsonValue, OrMap, type Path, Rga } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'
import { arrange } from './arrange.ts'
import type { WriteContext } from './context.ts'
import { childAt } from './pointers.ts'

export function writeJson(map: OrMap, path: Path, value: JsonValue, context: WriteContext): void {
  const data = new Json(map)
  const found = path.reduce<Container | undefined>(childAt, map)
  const origins = context.lineage?.get(found)
  if (found instanceof Rga && origins !== undefined && isArray(value)) {
    arrange(found, origins, (wanted, index) => data.insert(path, index, value[wanted] as JsonValue))
    for (const [index, element] of value.entries()) writeJson(map, [...path, index], element, context)
  } else if (found instanceof OrMap && context.lineage?.has(found) && isObject(value)) {
    for (const key of found.keys()) if (!Object.hasOwn(value, key)) data.delete([...path, key])
    for (const [key, member] of Object.entries(value)) writeJson(map, [...path, key], member, context)
  } else data.set(path, value)
}
