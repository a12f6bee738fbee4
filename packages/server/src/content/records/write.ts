/** Replaces whole values. Existing records stay records, and new values get the types of their siblings. */
import {
  type Container,
  isSameJson,
  type JsonValue,
  LwwRegister,
  MvRegister,
  normalizeJson,
  OrMap,
  OrSet,
  Rga,
  Struct,
  Text,
  Tree,
} from '@joinery/core'
import {
  below,
  childOf,
  type Found,
  fieldsOf,
  fits,
  isArray,
  isUnwritten,
  type JsonObject,
  keepPresent,
  matchElements,
  placeOf,
  unwrite,
} from '@joinery/core/internal'
import { writeValue } from '@joinery/sync'
import { arrangeTree, resetField } from '@joinery/sync/internal'
import { isContent } from '../rich-text/content.ts'
import { isRichText, richTextOf } from '../rich-text/stored.ts'
import { arrange } from './arrange.ts'
import { convertersOf, misfit, type Origins, type WriteContext } from './context.ts'
import { isContainer } from './places.ts'
import { ID, recordIdOf } from './record-ids.ts'
import { expectedValues, requireFit } from './require-fit.ts'
import type { Shape } from './shape.ts'
import { holdsTyped, isCollection } from './typed-values.ts'
import { type ContentType, JSON_TYPES, shows, specFor, storedType, takes, typeOf, valuesOf } from './types.ts'
import { writeJson } from './write-json.ts'
import { writeText } from './write-text.ts'

/** Writes a value given in the format that GET returns. Throws `VALUE_INVALID` or `VALUE_UNREACHABLE`. */
export function write(target: Container, value: JsonValue, shape: Shape, context: WriteContext): void {
  const type = typeOf(target)
  if (!takes(type, value)) misfit(target, expectedValues(type, shape))
  if (target instanceof Struct) writeStruct(target, value as JsonObject, shape, context)
  else if (target instanceof Rga) writeList(target, value as JsonValue[], shape, context)
  else if (target instanceof OrMap) writeMap(target, value as JsonObject, shape, context)
  else if (target instanceof Tree) {
    arrangeTree(target, value, (node, fields) => writeRecord(node, fields, shape.inner, context))
  } else if (target instanceof Text) writeText(target, value as string)
  else if (target instanceof OrSet) writeSet(target, value as JsonValue[])
  else if (!(target instanceof MvRegister && isArray(value))) writeValue(target, value, context)
  else if (value.length === 0) clear(target, context)
  else if (!isSameJson(target.toJSON(), value)) writeValue(target, value[0] as JsonValue, context)
}

/** Whether a field already has this value, as returned by GET. */
export function holds(field: Container, value: JsonValue): boolean {
  if (field instanceof LwwRegister) return field.value !== undefined && isSameJson(field.value, value)
  return !isUnwritten(field) && isSameJson(field.toJSON(), value)
}

function isUnchanged(target: Container, value: JsonValue, { lineage }: WriteContext): boolean {
  return !lineage?.has(target) && isSameJson(target.toJSON(), value)
}

/** Writes only the differences to a set, because re-adding an element would override its concurrent removal. */
function writeSet(set: OrSet, elements: readonly JsonValue[]): void {
  const wanted = new Set(elements.map((element) => JSON.stringify(normalizeJson(element))))
  for (const element of [...set.values()]) if (!wanted.has(JSON.stringify(element))) set.remove(element)
  for (const element of elements) if (!set.has(element)) set.add(element)
}

/** Empties a field as far as its type allows. Throws `VALUE_UNREACHABLE`. */
export function clear(field: Container, context: WriteContext): void {
  context.examples.removed.addField(field)
  if (placeOf(field).removable) field.observedReset()
  else if (isRichText(field)) richTextOf(field as Struct).clear()
  else if (field instanceof Struct) for (const [, inner] of fieldsOf(field)) clear(inner, context)
  else if (field instanceof LwwRegister) unwrite(field)
  else resetField(field, context)
}

function writeStruct(target: Struct, value: JsonObject, shape: Shape, context: WriteContext): void {
  const isRich = shape.isRichTextFor(value)
  if (isRich && isContent(value)) {
    if (isUnwritten(target)) keepPresent(target)
    convertersOf(context).writeRichText(target, target, value)
  } else if (!isRich || (!isRichText(target) && Object.keys(value).join() === 'text')) {
    writeRecord(target, value, shape, context)
  } else if (!isSameJson(target.toJSON(), value)) {
    // Raw rich text cannot be written back: its formatting refers to character ids that new text would not have.
    misfit(target, `${valuesOf('richtext')} (use /restore to restore raw rich text)`)
  }
}

/** Replaces all fields of a record with `values`. */
export function writeRecord(record: Struct, values: JsonObject, shape: Shape, context: WriteContext): void {
  for (const [name, field] of fieldsOf(record))
    if (!Object.hasOwn(values, name) && !shape.lacks(name)) clear(field, context)
  for (const [name, value] of fieldValues(values)) {
    const present = childOf(record, name)
    if (present !== undefined && !context.lineage?.has(present) && holds(present, value)) continue
    // Writing a default that the author was merely shown would replace a concurrent write.
    if (present === undefined && shape.field(name).isInitial(value)) continue
    const type = fieldTypeIn(record, name, shape)
    writeField(record.field(name, specFor(type)), value, shape.field(name), context)
  }
}

/** Writes a field. A null value clears any field except a register. */
export function writeField(field: Container, value: JsonValue, shape: Shape, context: WriteContext): void {
  context.examples.add(field)
  if (value !== null || takes(typeOf(field), value)) write(field, value, shape, context)
  else clear(field, context)
}

/** Returns an object's entries, without the `$id` that holds a record id. */
export function fieldValues(values: JsonObject): [string, JsonValue][] {
  return Object.entries(values).filter(([name]) => name !== ID || recordIdOf(values) === undefined)
}

/** Returns a field's declared, existing or inferred type, in that order. `shape` is the record's shape. */
export function fieldTypeIn(record: Struct, name: string, shape: Shape): ContentType {
  const present = childOf(record, name)
  return shape.field(name).declaredType ?? (present === undefined ? shape.field(name).fieldType : typeOf(present))
}

function writeList(list: Rga, values: readonly JsonValue[], shape: Shape, context: WriteContext): void {
  const type = values.some(recordIdOf) ? 'record' : shape.inner.elementType
  const origins = originsOf(list, values, context.lineage?.get(list)).map((from, wanted) => {
    if (from === undefined) return undefined
    const [element, value] = [childOf(list, from), values[wanted] as JsonValue]
    if (element === undefined) return type === undefined && isSameJson(list.get(from), value) ? from : undefined
    if ((type !== undefined && storedType(typeOf(element)) !== storedType(type)) || !takes(typeOf(element), value)) {
      return undefined
    }
    if (!isUnchanged(element, value, context)) write(element, value, shape.inner, context)
    return from
  })
  const kept = new Set(origins)
  const dropped = Array.from({ length: list.length }, (_, index) => (kept.has(index) ? undefined : below(list, index)))
  context.examples.removed.addElements(list, dropped)
  arrange(list, origins, (wanted, index) => {
    const value = values[wanted] as JsonValue
    if (type === undefined) list.insertAll(index, [value])
    else insertElement(list, index, { type, value, shape: shape.inner }, context)
  })
}

/** Returns each value's current index in the list, taken from `traced` or else matched by `$id` or by content. */
function originsOf(list: Rga, values: readonly JsonValue[], traced: Origins | undefined): Origins {
  const taken = new Set(traced)
  const origins = values.map((value, wanted) => {
    if (traced?.[wanted] !== undefined) return traced[wanted]
    const index = list.indexOf(recordIdOf(value) ?? '')
    return taken.has(index) ? undefined : taken.add(index) && index
  })
  // If any record has an `$id`, the records without one are new.
  if (traced !== undefined || values.some(recordIdOf)) return origins
  return matchElements(list.toJSON(), values).map((origin) => (origin?.replaces ? undefined : origin?.from))
}

export interface Element {
  readonly type: ContentType
  readonly value: JsonValue
  readonly shape: Shape
}

/** Inserts a typed element. Only a list of JSON takes a value of another kind. */
export function insertElement(list: Rga, index: number, { type, value, shape }: Element, context: WriteContext): void {
  requireFit(list, value, shape, context)
  if (takes(type, value)) write(list.create(index, specFor(type)), value, shape, context)
  else if (shape.declaredType !== undefined) misfit(list, `${valuesOf(type)} as each element`)
  else list.insertAll(index, [value])
}

function writeMap(map: OrMap, members: JsonObject, shape: Shape, context: WriteContext): void {
  const removed = map.keys().filter((key) => !Object.hasOwn(members, key))
  // Infer storage only for maps in records or lists. Existing clients read other maps with `getLww` after PUT.
  const storage = isInElement(map) || context.examples.schema ? shape.storage : 'unknown'
  for (const [key, value] of Object.entries(members)) {
    const found = below(map, key)
    if (!(isContainer(found) && takes(typeOf(found), value))) requireFit(map, value, shape.inner, context)
    const isJson = !isContainer(found) || JSON_TYPES.includes(typeOf(found))
    if (storage === 'json' && isJson) writeJson(map, [key], value, context)
    else if (storage === 'plain') writeByType(map, key, value, shape.inner, context)
    else writeMember(map, key, value, shape.inner, context)
  }
  for (const key of removed) removeKey(map, key, context)
}

/** Whether a container is in a record or a list. */
function isInElement(container: Container): boolean {
  const { parent } = placeOf(container)
  return parent instanceof OrMap ? isInElement(parent) : parent instanceof Rga || isInRecord(container)
}

/**
 * Writes a map value. An existing value keeps its type, and a new one gets the type shared by its siblings.
 * @param shape the shape of the map's values.
 */
export function writeMember(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  const found = below(map, key)
  const isPlain = map === context.mixed && typeof value !== 'object' && !isContainer(found)
  const isJson =
    shape.isJson && ((!shape.isTyped && fits(found, value)) || (isInElement(map) && isUnlike(value, shape)))
  if (isPlain || isJson) writeJson(map, [key], value, context)
  else writeByType(map, key, value, shape, context)
}

/** Whether an object or array does not match its siblings' container type. Only `json()` allows such a mix. */
function isUnlike(value: JsonValue, { declaredType, elementType = 'lww' }: Shape): boolean {
  return typeof value === 'object' && declaredType === undefined && !takes(elementType, value)
}

function writeByType(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  const found = below(map, key)
  writeKey(map, key, { type: memberType(found, value, shape), value, shape: shapeOf(found, shape) }, context)
}

/** Returns a map value's shape. If the map mixes types, a nested collection's shape comes from its own content. */
function shapeOf(member: Found, all: Shape): Shape {
  return isCollection(member) && !all.declaredType && !all.isTyped && holdsTyped(member) ? all.at(member) : all
}

function isInRecord(container: Container): boolean {
  const { parent } = placeOf(container)
  return parent !== undefined && (container instanceof Struct || isInRecord(parent))
}

export function memberType(found: Found, value: JsonValue, shape: Shape): ContentType {
  const known = shape.declaredType ?? (isContainer(found) ? typeOf(found) : undefined)
  const guessed = shape.elementType ?? 'lww'
  return known ?? (shows(guessed, value) ? guessed : 'lww')
}

export function removeKey(map: OrMap, key: string, { examples }: WriteContext): void {
  examples.removed.addElements(map, [below(map, key)])
  map.remove(key)
}

/** Writes a typed map value. A mismatched value is written as plain JSON, or rejected if declared as a record. */
export function writeKey(map: OrMap, key: string, { type, value, shape }: Element, context: WriteContext): void {
  const present = childOf(map, key)
  if (type === 'lww' || !takes(type, value)) {
    if (type === 'record' && shape.declaredType === 'record') misfit(map, valuesOf(type), key)
    if (present !== undefined && typeOf(present) !== 'lww') removeKey(map, key, context)
    else if (present !== undefined && holds(present, value)) return
    map.setLww(key, value, { replica: context.node })
    return
  }
  const target = map.open(key, specFor(type))
  // Compare types, not identity: each lookup of a flag or an `mvreg` returns a new handle.
  const isPresent = present !== undefined && typeOf(present) === typeOf(target)
  if (isPresent && isUnchanged(target, value, context)) return
  // The only way to decrease a grow-only counter is to recreate it.
  if (!isPresent || (type === 'gcounter' && (value as number) < (target.toJSON() as number))) {
    map.remove(key)
    keepPresent(target)
  }
  write(target, value, shape, context)
}
