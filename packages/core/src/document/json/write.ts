/** Writes JSON into maps, lists and texts by diffing it against their current content. */
import { isSameJson } from '../../codec/difference.ts'
import { definedEntries, type JsonValue, normalizeJson } from '../../codec/json.ts'
import { isArray, isObject, isScalar, type JsonArray, type JsonObject } from '../../codec/json-shapes.ts'
import { located } from '../../codec/located.ts'
import type { Container } from '../../kernel/container.ts'
import { assignElement } from '../../kernel/lists/assign.ts'
import { haveOtherIds } from '../../kernel/lists/match-elements.ts'
import { writeElements } from '../../kernel/lists/write-elements.ts'
import * as $ from '../../kernel/members.ts'
import { isReproducible } from '../../kernel/reproducible.ts'
import { isPrivate } from '../../kernel/seen.ts'
import type { Spec } from '../../kernel/spec.ts'
import type { KeyWrite, OrMap } from '../../types/or-map.ts'
import type { Rga } from '../../types/rga.ts'
import type { Text } from '../../types/text.ts'
import { list, orMap, text } from '../schema.ts'
import { convertMember } from './convert.ts'
import { sawElement, sawValue } from './seen.ts'
import { below, fits, isContainer, isList, isMap, jsonOf } from './values.ts'

export const MAP: Spec<OrMap> = /* @__PURE__ */ orMap()
export const LIST: Spec<Rga> = /* @__PURE__ */ list()
export const TEXT: Spec<Text> = /* @__PURE__ */ text()

/** The type that stores an object or array. */
const specFor = (value: JsonValue): Spec<Container> => (isArray(value) ? LIST : MAP)

/** Runs a write to a child of `parent`, and adds the child's path to any `CoreError` that it throws. */
function at<R>(parent: Container, step: string | number, write: () => R): R {
  try {
    return write()
  } catch (error) {
    throw located(error, [...parent.path(), step])
  }
}

/** Creates a container under a key, replacing all existing values. */
export function replaceMember<C extends Container>(map: OrMap, key: string, spec: Spec<C>): C {
  const made = at(map, key, () => map.open(key, spec))
  map.remove(key)
  // Drop the content of a container that had lost to a value of another type.
  if (!isReproducible(map)) map.open(key, spec)
  // Ensures that the container exists even if it stays empty.
  made[$.touch]()
  return made
}

/**
 * Whether a conversion gets derived dots. Seeds and migrations copy the value instead: their bytes must not change. So
 * does the change that has written the value, because it may write another one with the same dot.
 */
function derives(map: OrMap, key: string): boolean {
  const { site } = map[$.place]
  return site.format > 1 && !isReproducible(map) && !isPrivate(site, map[$.presences].plain.winner(key)?.dot ?? 0)
}

/** Converts a plain string under a key into a text. */
export function unfoldText(map: OrMap, key: string, value: string): Text {
  if (derives(map, key)) return convertMember(map, key, TEXT)
  const made = replaceMember(map, key, TEXT)
  made.insert(0, value)
  return made
}

/** Converts an object or array that was written as one value into a container whose parts can be edited. */
export function unfold(parent: OrMap | Rga, step: string | number, value: JsonObject | JsonArray): Container {
  if (isList(parent)) return assign(parent, step as number, value) as Container
  if (derives(parent, `${step}`)) return at(parent, step, () => convertMember(parent, `${step}`, specFor(value)))
  const { timeMicros, replica } = parent.writes(`${step}`)[0] as KeyWrite
  const made = replaceMember(parent, `${step}`, specFor(value))
  if (isArray(value)) insertAll(made as Rga, 0, value)
  else {
    for (const [key, member] of Object.entries(value)) {
      at(made, key, () => (made as OrMap).setLww(key, member, { timeMicros, replica }))
    }
  }
  return made
}

/** Whether a plain array that replaces another stays one value: a tuple, or an array that its author had not seen. */
function staysWhole(map: OrMap, key: string, before: JsonArray, after: JsonArray): boolean {
  const isTuple = before.length === after.length && [...before, ...after].every(isScalar)
  return isTuple || !derives(map, key) || !sawValue(map, key)
}

export function writeMember(map: OrMap, key: string, value: JsonValue): void {
  const found = below(map, key)
  if (fits(found, value)) writeInto(found, value)
  else if (!isContainer(found) && isSameJson(found, value)) return
  else if (isObject(found) && isObject(value)) writeInto(unfold(map, key, found), value)
  else if (isArray(found) && isArray(value) && !staysWhole(map, key, found, value))
    writeInto(unfold(map, key, found), value)
  else if (isScalar(value) || (isArray(found) && isArray(value))) {
    if (isContainer(found)) map.remove(key)
    at(map, key, () => map.setLww(key, value))
  } else writeInto(replaceMember(map, key, specFor(value)), value)
}

/** Edits an element, or replaces it if the value has a different type or id. */
export function writeElement(into: Rga, index: number, value: JsonValue): void {
  const found = below(into, index)
  const present = jsonOf(found) as JsonValue
  if (isSameJson(present, value)) return
  if (fits(found, value) && !haveOtherIds(present, value)) writeInto(found, value)
  else assign(into, index, value)
}

function assign(into: Rga, index: number, value: JsonValue): Container | undefined {
  if (isScalar(value)) assignElement(into, index, [at(into, index, () => normalizeJson(value))])
  else {
    // Create the container first, so that exceeding the depth limit throws before anything is changed.
    const empty = at(into, index, () => specFor(value).create(into[$.placeOf](index, false)))
    assignElement(into, index, [empty[$.tag], null, false])
  }
  const made = into[$.find](index)
  if (made) writeInto(made, value)
  return made
}

export function writeInto(container: Container, value: JsonValue): void {
  if (isMap(container)) writeMembers(container, value as JsonObject)
  else if (isList(container)) writeArray(container, value as JsonArray)
  else writeText(container as Text, value as string)
}

let writeText = (target: Text, value: string): void => target.set(value)

/** Uses `writer` to update text inside JSON during `run`, for example a diff algorithm too large for browsers. */
export function withTextWriter<R>(writer: typeof writeText, run: () => R): R {
  const former = writeText
  writeText = writer
  try {
    return run()
  } finally {
    writeText = former
  }
}

function writeMembers(map: OrMap, members: JsonObject): void {
  for (const key of map.keys()) if (!Object.hasOwn(members, key) || members[key] === undefined) map.remove(key)
  for (const [key, value] of definedEntries(members)) writeMember(map, key, value)
}

/** Updates a list to match `values`. Elements that the change's author had not seen are left alone. */
function writeArray(into: Rga, values: JsonArray): void {
  if (into.length === 0) {
    insertAll(into, 0, values)
    return
  }
  writeElements(into, values, {
    mayChange: (index) => sawElement(into, index),
    edit: (index, value) => writeElement(into, index, value),
    assign: (index, value) => assign(into, index, value),
    insert: (index, inserted) => insertAll(into, index, inserted),
  })
}

/** Inserts values into a list, batching consecutive scalars. */
export function insertAll(into: Rga, index: number, values: JsonArray): void {
  let from = 0
  for (const [i, value] of values.entries()) {
    if (typeof value === 'string') at(into, index + i, () => normalizeJson(value))
    if (isScalar(value)) continue
    if (i > from) into.insertAll(index + from, values.slice(from, i))
    const made = at(into, index + i, () => into.create(index + i, specFor(value)))
    writeInto(made, value)
    from = i + 1
  }
  if (from < values.length) into.insertAll(index + from, values.slice(from))
}
