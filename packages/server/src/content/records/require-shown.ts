/**
 * Refuses writes that an application could not see, in documents without a registered schema. Values of different types
 * can share a name, but an application shows only the type that its schema has.
 */
import { type Container, type JsonValue, OrMap, Rga, Struct, Tree } from '@joinery/core'
import {
  childOf,
  containersIn,
  isArray,
  isObject,
  isUnwritten,
  type JsonObject,
  placeOf,
  tagOf,
} from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { isContent } from '../rich-text/content.ts'
import { mayBeRichText } from '../rich-text/stored.ts'
import { refuse, type WriteContext } from './context.ts'
import { Shape } from './shape.ts'
import { holdsTyped } from './typed-values.ts'
import { type ContentType, specFor, storedType, takes, typeOf } from './types.ts'

/** Throws `OP_INVALID` if the operation would hide a value, or add one that is unlike its siblings. */
export function requireVisible(target: Container, type: ContentType, op: Operation, context: WriteContext): void {
  requireShown(target, type)
  requireTypeOfSiblings(target, type, context)
  if (target instanceof Rga && op.type === 'insert') requireElements(target, op, context)
  if (op.types === undefined && type === 'record') requireNotContent(target, op)
  if (op.types === undefined && createsRecordAmongPlain(target, type, op)) {
    refuse('OP_INVALID', 'no record exists here: give "types" if the schema has a struct, or else write plain JSON')
  }
  if (isObject(op.types)) requireStoredTypes(target, op.types, context)
  if (target instanceof OrMap && op.type === 'merge') requireContainersKept(target, op.value, context)
  if (target instanceof OrMap && op.type === 'set')
    requireContainersKept(target, { [`${op.key}`]: op.value ?? null }, context)
}

/** Compares declared field types with the record's own fields, and with those of other records. */
function requireStoredTypes(target: Container, types: JsonObject, context: WriteContext): void {
  const [declared, shape] = [Shape.of(target, context, types), Shape.of(target, context)]
  const records = target instanceof Rga || target instanceof Tree ? shape.inner : shape
  for (const name of Object.keys(types)) {
    const [{ fieldType }, usual] = [declared.field(name), records.field(name)]
    if (target instanceof Struct) requireShown(target.field(name, specFor(fieldType)), fieldType)
    if (usual.hasExamples && storedType(usual.fieldType) !== storedType(fieldType))
      refuseUnusual(name, usual.fieldType, fieldType)
  }
}

/** Refuses to replace a container with a value of another kind, such as a list with a string, except in JSON. */
function requireContainersKept(map: OrMap, members: JsonValue | undefined, context: WriteContext): void {
  for (const [key, value] of Object.entries(isObject(members) ? members : {})) {
    const present = childOf(map, key)
    if (present === undefined || value === null) continue
    if (!holdsTyped(present) && Shape.of(map, context).storage === 'json') continue
    if (!takes(typeOf(present), value)) {
      const found = `the value at ${JSON.stringify(present.path())} has the type "${typeOf(present)}"`
      refuse('VALUE_INVALID', `${found}: send a value of that type, or remove the key first to change its type`)
    }
    if (present instanceof OrMap) requireContainersKept(present, value, context)
  }
}

function refuseUnusual(step: string | number, usual: ContentType, type: ContentType): never {
  refuse('OP_INVALID', `values such as "${step}" have the type "${usual}", not "${type}"`)
}

/** Throws `OP_INVALID` if the target or an ancestor would duplicate an existing value with a different type. */
export function requireShown(target: Container, type: ContentType): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined) return
  requireShown(parent, typeOf(parent))
  if (parent instanceof Struct && placeOf(parent).parent instanceof Tree) requireFieldOfNode(`${step}`)
  const mayDiffer = parent instanceof OrMap || (parent instanceof Struct && isUnwritten(target))
  const shown = mayDiffer ? childOf(parent, step) : undefined
  if (shown !== undefined && tagOf(shown) !== tagOf(target)) refuseType(shown, step, type)
}

/** Compares a new field with the same field of other records, and a new map value with the other values. */
function requireTypeOfSiblings(target: Container, type: ContentType, context: WriteContext): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined || childOf(parent, step) !== undefined) return
  // Saves a search for examples with each new record.
  const [sibling] = parent instanceof OrMap && target instanceof Struct ? containersIn(parent) : []
  if (sibling instanceof Struct) return
  const shape = Shape.of(parent, context)
  const field = parent instanceof Struct && shape.field(`${step}`)
  const usual = field ? field.hasExamples && field.fieldType : shape.inner.isTyped && shape.inner.elementType
  if (!usual || storedType(usual) === storedType(typeOf(target))) return
  refuseUnusual(step, usual, type)
}

/** Rich text without formatting looks like a record. A field such as `markdown` in it would make it unreadable. */
function requireNotContent(target: Container, { values = null }: Operation): void {
  if (!isContent(values) || !mayBeRichText(target) || childOf(target, 'text') === undefined) return
  const path = JSON.stringify(target.path())
  refuse('OP_INVALID', `the value at ${path} looks like rich text: use "of": "richtext", or give "types" for a record`)
}

function requireElements(list: Rga, { values }: Operation, context: WriteContext): void {
  if (Shape.of(list, context).inner.elementType !== 'record' || (isArray(values) && values.every(isObject))) return
  refuse('OP_INVALID', 'expected objects, because the list holds records')
}

function createsRecordAmongPlain(target: Container, type: ContentType, op: Operation): boolean {
  if (target instanceof Rga && op.type === 'create') return target.length > 0 && childOf(target, 0) === undefined
  const { parent, step } = placeOf(target)
  if (type !== 'record' || !(parent instanceof OrMap) || parent.has(`${step}`)) return false
  const [sibling] = containersIn(parent)
  return sibling === undefined && parent.size > 0
}

function refuseType(shown: Container, step: unknown, type: ContentType): never {
  const found = mayBeRichText(shown) ? '"richtext" or "record"' : `"${typeOf(shown)}"`
  refuse('OP_INVALID', `the field "${step}" has the type ${found}, not "${type}"`)
}

export function requireFieldOfNode(name: string): void {
  if (name === 'id' || name === 'children') refuse('OP_INVALID', `the field name "${name}" is reserved in tree nodes`)
}
