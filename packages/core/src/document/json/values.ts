/** Reads JSON that is stored as containers, as plain values, or as a mix of both. */
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isObject } from '../../codec/json-shapes.ts'
import { Container } from '../../kernel/container.ts'
import * as $ from '../../kernel/members.ts'
import type { OrMap } from '../../types/or-map.ts'
import type { Rga } from '../../types/rga.ts'
import * as tags from '../../types/tag-numbers.ts'

/** The result of a path lookup: a container, a plain value or undefined. */
export type Found = Container | JsonValue | undefined

export const isContainer = (found: Found): found is Container => found instanceof Container
export const isMap = (found: Found): found is OrMap => isContainer(found) && found[$.tag] === tags.ormap
export const isList = (found: Found): found is Rga => isContainer(found) && found[$.tag] === tags.rga

export const jsonOf = (found: Found): JsonValue | undefined => (isContainer(found) ? found.toJSON() : found)

/** Returns a member or element of a container or plain value, without reading its siblings. */
export function below(at: Found, step: string | number): Found {
  if (isMap(at)) {
    const found = at[$.find](step)
    return found?.[$.tag] === tags.lww ? at.getLww(`${step}`) : found
  }
  if (isList(at)) return typeof step === 'number' ? (at[$.find](step) ?? at.get(step)) : undefined
  if (isArray(at)) return typeof step === 'number' ? at[step] : undefined
  return isObject(at) && Object.hasOwn(at, step) ? at[step] : undefined
}

/** Whether `found` is a container of the right type to hold `value`. */
export function fits(found: Found, value: JsonValue): found is Container {
  if (typeof value === 'string') return isContainer(found) && found[$.tag] === tags.text
  return isArray(value) ? isList(found) : isObject(value) && isMap(found)
}
