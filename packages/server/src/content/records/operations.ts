/** HTTP API operations on records and rich text. All other operations are delegated to `@joinery/sync`. */
import { type Container, type Doc, type JsonValue, OrMap, Rga, Struct, specOf, Text, Tree } from '@joinery/core'
import { childOf, fieldsOf, isArray, type JsonObject, withTextWriter } from '@joinery/core/internal'
import { applyOperation, type DocumentType, type Operation, rootOf, writeValue } from '@joinery/sync'
import {
  fieldsIn,
  mapErrors,
  member,
  onlyMembers,
  openPath,
  operation,
  type PathTypes,
  putFields,
  text,
} from '@joinery/sync/internal'
import { isContent } from '../rich-text/content.ts'
import { isRichText, mayBeRichText } from '../rich-text/stored.ts'
import { suggestReplacement } from '../rich-text/suggest-replacement.ts'
import { refuse, type WriteContext } from './context.ts'
import { mirrorPut } from './hidden-registers.ts'
import { applyToList } from './list-operations.ts'
import { applyToMap } from './map-operations.ts'
import { mergeRecord, patchRecord, patchRichText } from './patch.ts'
import { recordIdOf } from './record-ids.ts'
import { removedBy } from './removed-by.ts'
import { keepingRemoved } from './removed-keys.ts'
import { requireFieldOfNode, requireShown, requireVisible } from './require-shown.ts'
import { Shape } from './shape.ts'
import { type ContentType, contentType, specFor, storedType, typeOf } from './types.ts'
import { clear, write, writeField, writeRecord } from './write.ts'
import { writeText } from './write-text.ts'

/** Runs the writes of a request. Throws `OperationError`. */
const writing = <R>(run: () => R): R => mapErrors(() => withTextWriter(writeText, run))

/** Chooses the types of containers created along a path, based on the same path in other records. */
const pathTypes = (context: WriteContext): PathTypes => ({
  named: (name, parent, step) =>
    name === 'ormap' && meansRecord(parent, step, context) ? 'struct' : storedType(contentType(name)),
  absent(parent, step) {
    const shape = Shape.of(parent, context)
    if (parent instanceof OrMap) return shape.inner.elementType === 'record' ? 'struct' : 'ormap'
    const type = shape.field(step).fieldType
    return type === 'lww' ? 'ormap' : storedType(type)
  },
})

/** Whether the type `ormap` in a request means a record. GET shows both as objects, and a new map would hide it. */
function meansRecord(parent: Container, step: JsonValue, context: WriteContext): boolean {
  if (typeof step !== 'string' || !(parent instanceof Struct || parent instanceof OrMap)) return false
  const present = childOf(parent, step)
  if (parent instanceof OrMap)
    return present ? present instanceof Struct : Shape.of(parent, context).inner.isAlwaysRecord
  const isMap = ([name, field]: [string, Container]): boolean => name === step && field instanceof OrMap
  return present instanceof Struct && !fieldsOf(parent).some(isMap)
}

/**
 * Applies an operation inside `doc.change`. Throws `OperationError`.
 * @returns the operation as it took effect: with the id of what it created, and ids instead of translated indices.
 */
export function applyTo(doc: Doc, type: DocumentType, op: Operation, context: WriteContext): Operation {
  return writing(() => {
    if (type === 'doc') {
      if (op.of === undefined) refuse('OP_INVALID', '"of" is required, because the document has no registered schema')
      const target = openPath(doc, op, context, pathTypes(context))
      const named = contentType(Array.isArray(op.of) ? op.of.at(-1) : op.of)
      if (context.examples.schema === undefined) requireVisible(target, named, op, context)
      return keepingRemoved(target, op, context, () => apply(target, named, op, context))
    }
    if (op.path !== undefined) refuse('OP_INVALID', '"path" is only valid for documents of type "doc"')
    const root = rootOf(doc, type)
    return apply(root, type, op, withRoot(root, context))
  })
}

const withRoot = (root: Container, context: WriteContext): WriteContext =>
  root instanceof OrMap ? { ...context, mixed: root } : context

function apply(target: Container, type: ContentType, op: Operation, context: WriteContext): Operation {
  if (context.examples.schema === undefined) requireShown(target, type)
  context.examples.add(target)
  if (op.type === 'assign' && context.examples.schema) return assign(target, op, context)
  if (type === 'richtext' && op.type === 'suggest') return applySuggestion(target, op, context)
  if (type === 'record' || type === 'richtext') return applyToStruct(target, type, op, context)
  if (target instanceof Struct && type === 'ormap' && (op.type === 'set' || op.type === 'merge')) {
    if (isRichText(target)) wrongType(target, 'record')
    const now = { ...context, past: undefined }
    if (op.type === 'merge') mergeRecord(target, fieldsIn(member(op, 'value')), Shape.of(target, context), now)
    else applyToStruct(target, 'record', { type: 'set', values: { [text(op, 'key')]: member(op, 'value') } }, now)
    return op
  }
  context.examples.removed.addElements(target, removedBy(target, op))
  const effective =
    (target instanceof Rga && applyToList(target, op, context)) ||
    (target instanceof OrMap && applyToKeys(target, op, context)) ||
    (target instanceof Tree && applyToTree(target, op, context))
  return effective || applyOperation(target, op, context)
}

/** Writes a whole value of any type, or clears it. */
function assign(target: Container, op: Operation, context: WriteContext): Operation {
  onlyMembers(op, 'value')
  if (op.value === undefined) clear(target, context)
  else writeField(target, op.value, Shape.of(target, context), context)
  return op
}

function wrongType(target: Container, type: ContentType): never {
  const found = isRichText(target) ? 'richtext' : typeOf(target)
  refuse('OP_INVALID', `the value at ${JSON.stringify(target.path())} has the type "${found}", not "${type}"`)
}

function applyToStruct(target: Container, type: ContentType, op: Operation, context: WriteContext): Operation {
  if (!(target instanceof Struct) || (isRichText(target) && type === 'record')) wrongType(target, type)
  const { type: kind, path: _, of: __, ...members } = op
  if (kind !== 'set') refuse('OP_INVALID', `"${kind}" is not a valid operation for type "${type}"`)
  if (type === 'record') {
    onlyMembers(op, 'values', 'types')
    patchRecord(target, fieldsIn(member(op, 'values')), Shape.of(target, context, fieldsIn(op.types ?? {})), context)
  } else if (isContent(members)) patchRichText(target, members, context)
  else refuse('OP_INVALID', 'expected one of "markdown", "html" or "prosemirror"')
  return op
}

function applySuggestion(target: Container, op: Operation, { nowMicros }: WriteContext): Operation {
  if (!mayBeRichText(target)) wrongType(target, 'richtext')
  onlyMembers(op, 'find', 'replace', 'by')
  const [find, replace, by] = [text(op, 'find'), text(op, 'replace'), text(op, 'by')]
  suggestReplacement(target, { find, replace, by, atMs: Math.floor(nowMicros / 1000) })
  return op
}

function applyToKeys(map: OrMap, op: Operation, context: WriteContext): Operation | undefined {
  if (op.type !== 'update') return applyToMap(map, op, context) ? op : undefined
  return update(op, (key, type) => map.open(key, specOf(pathTypes(context).named(type, map, key))), context)
}

function applyToTree(tree: Tree, op: Operation, context: WriteContext): Operation | undefined {
  const nodeOf = (id: string): Struct => tree.byId(id) ?? refuse('OP_INVALID', `unknown node ${JSON.stringify(id)}`)
  if (op.type === 'update') return update(op, (key, type) => nodeOf(text(op, 'id')).field(key, specFor(type)), context)
  if (op.type !== 'create') return undefined
  const { values, types = {}, ...bare } = op
  const fields = fieldsIn(values ?? {})
  for (const name of Object.keys(fields)) requireFieldOfNode(name)
  const id = applyOperation(tree, bare, context).id as string
  const shape = Shape.of(tree, context, ['tree', fieldsIn(types)]).inner
  writeRecord(nodeOf(id), fields, shape, context)
  return { ...op, id }
}

function update(op: Operation, open: (key: string, type: ContentType) => Container, context: WriteContext): Operation {
  onlyMembers(op, 'id', 'key', 'op')
  const type = contentType(op.of)
  return { ...op, op: apply(open(text(op, 'key'), type), type, operation(op, 'op'), context) }
}

/** Writes a whole document inside `doc.change`. Throws `OperationError`. */
export function put(doc: Doc, type: DocumentType, value: JsonValue, context: WriteContext): void {
  writing(() => {
    if (type !== 'doc') {
      const root = rootOf(doc, type)
      putValue(root, value, undefined, withRoot(root, context))
    } else {
      const fields = putFields(doc, value, (field) => omit(field, context))
      for (const [name, field] of fields) putField(doc, name, field, context)
    }
  })
}

/** Clears a root field that PUT omitted. A register is set to null. */
function omit(field: Container, context: WriteContext): void {
  if (context.examples.schema) {
    if (context.examples.schema.typeOf(field) !== undefined) clear(field, context)
  } else if (typeOf(field) !== 'lww') clear(field, context)
  else if (field.toJSON() !== null) writeValue(field, null, context)
}

function putField(doc: Doc, name: string, { type: named, value, types }: JsonObject, context: WriteContext): void {
  const type = contentType(named)
  const isRecord = type === 'ormap' && meansRecord(doc.find([]) as Struct, name, context)
  const target = doc.field(name, specFor(isRecord ? 'record' : type))
  if (!context.examples.schema) requireShown(target, type)
  const fields = types === undefined ? undefined : fieldsIn(types)
  const declared = type === 'richtext' ? type : type === 'record' || isRecord ? fields : fields && [type, fields]
  putValue(target, value as JsonValue, declared, context)
}

function putValue(target: Container, value: JsonValue, declared: JsonValue | undefined, context: WriteContext): void {
  const shape = Shape.of(target, context, declared)
  const isTyped =
    target instanceof Rga
      ? shape.inner.elementType !== undefined || (isArray(value) && value.some(recordIdOf))
      : target instanceof Struct ||
        target instanceof Tree ||
        (target instanceof OrMap && (!shape.isJson || shape.inner.elementType !== undefined))
  const before = declared === undefined && target instanceof OrMap ? (target.toJSON() as JsonObject) : undefined
  if (shape.declaredType || isTyped || target instanceof Text) write(target, value, shape, context)
  else writeValue(target, value, context)
  if (before !== undefined) mirrorPut(target as OrMap, before, value as JsonObject, context)
}
