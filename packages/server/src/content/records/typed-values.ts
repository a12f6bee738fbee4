/** Finds the parts of a patch that affect typed values, whose types would be lost if written as JSON. */
import { Container, type JsonValue, LwwRegister, OrMap, Rga } from '@joinery/core'
import { below, childOf, containersIn, type Found, isObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { contentOf, isContainer } from './places.ts'
import { childAtToken, tokensOf } from './pointers.ts'
import type { Shape } from './shape.ts'
import { takes } from './types.ts'

export const isCollection = (found: Found): found is OrMap | Rga => found instanceof OrMap || found instanceof Rga

/** Whether a value has anything but maps, lists and plain values in it. */
export function holdsTyped(found: Found): boolean {
  if (!isCollection(found)) return found instanceof Container && !(found instanceof LwwRegister)
  for (const inner of found instanceof OrMap ? containersIn(found) : contentOf(found)) {
    if (holdsTyped(inner)) return true
  }
  return false
}

/** Whether the operation is a `set` on a key that holds a container other than a register. */
export function setsContainer(map: Found, { type, key }: Operation): boolean {
  if (!(map instanceof OrMap) || type !== 'set' || typeof key !== 'string') return false
  return isContainer(below(map, key)) || map.conflicts(key).length > 0
}

/**
 * Whether a `set` writes records. Other values under new keys stay plain, because existing clients use `getLww`.
 * @param shape the shape of the map.
 */
export function setsRecords({ value = null }: Operation, { inner }: Shape): boolean {
  return typeof value === 'object' && inner.hasRecords && takes(inner.elementType ?? 'lww', value)
}

/** Whether merging `value` into a key affects typed values. `shape` is the shape of the map. */
export function isTypedMember(map: OrMap, key: string, value: JsonValue, shape: Shape): boolean {
  if (shape.inner.isTyped) return true
  const found = childOf(map, key)
  if (!(found instanceof OrMap && isObject(value))) return value !== null && holdsTyped(found)
  const own = shape.at(found)
  return Object.entries(value).some(([name, inner]) => isTypedMember(found, name, inner, own))
}

/** Whether a JSON Patch step affects typed values. `shape` is the shape of the map. */
export function isTypedStep(map: OrMap, step: JsonValue, shape: Shape): boolean {
  if (!isObject(step)) return false
  const writes = step.op !== 'test' && step.op !== 'remove'
  return pointersOf(step).some((pointer) => leadsToTyped(map, tokensOf(pointer), shape, writes))
}

export function pointersOf(step: JsonValue): string[] {
  return (isObject(step) ? [step.path, step.from] : []).filter((pointer) => typeof pointer === 'string')
}

function leadsToTyped(at: OrMap | Rga, [token, ...rest]: readonly string[], shape: Shape, writes: boolean): boolean {
  if (shape.inner.isTyped) return true
  if (token === undefined) return writes && holdsTyped(at)
  const found = childAtToken(at, token)
  if (isCollection(found)) return leadsToTyped(found, rest, shape.at(found), writes)
  return (writes || rest.length > 0) && holdsTyped(found)
}
