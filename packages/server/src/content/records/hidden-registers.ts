/**
 * Requests keep the type of a map value, such as a text or counter. An application can read what a request wrote with
 * `getLww`, so the value is also stored in a register that the container hides.
 */
import { type Container, type JsonValue, OrMap, type Stamp, Struct, Tree } from '@joinery/core'
import { below, isObject, isSameJson, type JsonObject, keepPresent, lastEditTime } from '@joinery/core/internal'
import type { WriteContext } from './context.ts'
import { isContainer } from './places.ts'
import { isCollection } from './typed-values.ts'
import { specFor } from './types.ts'

export function clearRegister(map: OrMap, key: string): void {
  if (map.getLww(key) !== undefined) map.open(key, specFor('lww')).observedReset()
}

export function writeHiddenRegister(map: OrMap, key: string, value: JsonValue, stamp: Stamp): void {
  const shown = below(map, key)
  if (!isContainer(shown) || map.getLww(key) !== undefined) return
  keepPresent(shown)
  const latest = lastEditTime(map, key) - 1
  map.setLww(key, value, { ...stamp, timeMicros: Math.min(latest, stamp.timeMicros ?? latest) })
}

/** Mirrors the values that PUT has changed, except for nested structures, which would double the document. */
export function mirrorPut(map: OrMap, before: JsonObject, after: JsonObject, context: WriteContext): void {
  for (const { key, value, shown } of changedContainers(map, before, after)) {
    const isNested = isCollection(shown) || shown instanceof Struct || shown instanceof Tree
    if (!isNested || map.getLww(key) !== undefined) mirror(map, key, value, context)
  }
}

/** Updates the existing registers of the values that a patch has changed, at any depth. */
export function mirrorPatched(map: OrMap, before: JsonObject, after: JsonObject, context: WriteContext): void {
  for (const { key, value, shown } of changedContainers(map, before, after)) {
    const former = before[key]
    if (shown instanceof OrMap && isObject(value)) mirrorPatched(shown, isObject(former) ? former : {}, value, context)
    if (map.getLww(key) !== undefined) mirror(map, key, value, context)
  }
}

interface Changed {
  readonly key: string
  readonly value: JsonValue
  readonly shown: Container
}

function changedContainers(map: OrMap, before: JsonObject, after: JsonObject): Changed[] {
  return Object.entries(after).flatMap(([key, value]) => {
    const shown = below(map, key)
    return isContainer(shown) && !isSameJson(before[key], value) ? [{ key, value, shown }] : []
  })
}

function mirror(map: OrMap, key: string, value: JsonValue, { node }: WriteContext): void {
  clearRegister(map, key)
  writeHiddenRegister(map, key, value, { replica: node })
}
