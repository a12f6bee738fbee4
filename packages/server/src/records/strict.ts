/** The checks of an operation with `strict`, for callers that do not know the application's schema. */
import { type Container, OrMap, Rga, Struct } from '@joinery/core'
import { childOf, isArray, isObject, isUnwritten, placeOf, tagOf } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { isContent } from '../rich-text/content.ts'
import { mayBeRichText } from '../rich-text/stored.ts'
import { refuse, type WriteContext } from './context.ts'
import { refuseType } from './require-shown.ts'
import { Shape } from './shape.ts'
import { type ContentType, specFor, storedType, typeOf } from './types.ts'

/** Throws `OP_INVALID` if the operation would hide a value, or create a record where the schema may have none. */
export function checkStrict(target: Container, type: ContentType, op: Operation, context: WriteContext): void {
  requireSameType(target, type)
  requireTypeOfSiblings(target, type, context)
  if (target instanceof Rga && op.type === 'insert') requireElements(target, op, context)
  if (op.types === undefined && type === 'record') requireNotContent(target, op)
  if (op.types === undefined && createsFirstRecord(target, type, op, context)) {
    refuse('OP_INVALID', 'no record exists here: give "types" if the schema has a struct, or else write plain JSON')
  }
  if (!(target instanceof Struct && isObject(op.types))) return
  const shape = Shape.of(target, context, op.types)
  for (const name of Object.keys(op.types)) {
    const { fieldType } = shape.field(name)
    requireSameType(target.field(name, specFor(fieldType)), fieldType)
  }
}

function requireSameType(target: Container, type: ContentType): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined) return
  requireSameType(parent, typeOf(parent))
  const mayDiffer = parent instanceof OrMap || (parent instanceof Struct && isUnwritten(target))
  const shown = mayDiffer ? childOf(parent, step) : undefined
  if (shown !== undefined && tagOf(shown) !== tagOf(target)) refuseType(shown, step, type)
}

/** Compares a new field with the same field of other records, and a new map value with the other values. */
function requireTypeOfSiblings(target: Container, type: ContentType, context: WriteContext): void {
  const { parent, step } = placeOf(target)
  if (parent === undefined || childOf(parent, step) !== undefined) return
  const shape = Shape.of(parent, context)
  const field = parent instanceof Struct && shape.field(`${step}`)
  const usual = field ? field.hasExamples && field.fieldType : shape.inner.isTyped && shape.inner.elementType
  if (!usual || storedType(usual) === storedType(typeOf(target))) return
  refuse('OP_INVALID', `values such as "${step}" have the type "${usual}", not "${type}"`)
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

function createsFirstRecord(target: Container, type: ContentType, op: Operation, context: WriteContext): boolean {
  const elementsOf = (collection: Container) => Shape.of(collection, context).inner.elementType
  if (target instanceof Rga && op.type === 'create') {
    const elements = elementsOf(target)
    return elements !== 'record' && (elements !== 'ormap' || target.length === 0)
  }
  const { parent, step } = placeOf(target)
  return type === 'record' && parent instanceof OrMap && !parent.has(`${step}`) && elementsOf(parent) !== 'record'
}
