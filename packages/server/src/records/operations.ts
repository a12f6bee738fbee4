/**
 * The operations of the HTTP API with records and rich text. Whatever concerns neither is passed on to the operations
 * of `@joinery/sync`.
 */
import { type Container, type Doc, type JsonValue, OrMap, Rga, Struct, specOf, Tree, tags } from '@joinery/core'
import { childOf, fieldsOf, isUnwritten, type JsonObject, placeOf, tagOf } from '@joinery/core/internal'
import { applyOperation, type DocumentType, type Operation, rootOf, writeValue } from '@joinery/sync'
import {
  fieldsIn,
  kindOf,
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
import { isRichText } from '../rich-text/stored.ts'
import { refuse, type WriteContext } from './context.ts'
import { applyToList } from './list-operations.ts'
import { applyToMap } from './map-operations.ts'
import { patchRecord, patchRichText } from './patch.ts'
import { Shape } from './shape.ts'
import { type ContentType, contentType, specFor, storedType, typeOf } from './types.ts'
import { clear, write, writeRecord } from './write.ts'

/** What is new on a path has the type that it has in other records. */
const PATH_TYPES: PathTypes = {
  named: (name, parent, step) =>
    name === 'ormap' && meansRecord(parent, step) ? 'struct' : storedType(contentType(name)),
  absent(parent, step) {
    const shape = Shape.of(parent)
    if (parent instanceof OrMap) return shape.inner.elementType === 'record' ? 'struct' : 'ormap'
    const type = shape.field(step).fieldType
    return type === 'lww' ? 'ormap' : storedType(type)
  },
}

/** GET shows a record as an object, so requests may call it a map. A map in its place would hide it, or be hidden. */
function meansRecord(parent: Container, step: JsonValue): boolean {
  if (typeof step !== 'string' || !(parent instanceof Struct || parent instanceof OrMap)) return false
  const present = childOf(parent, step)
  if (parent instanceof OrMap) return present ? present instanceof Struct : Shape.of(parent).inner.isAlwaysRecord
  const isMap = ([name, field]: [string, Container]): boolean => name === step && field instanceof OrMap
  return present instanceof Struct && !fieldsOf(parent).some(isMap)
}

/**
 * Applies an operation inside `doc.change`. Throws `OperationError`.
 * @returns the operation as it took effect: with the id of what it created, and ids instead of translated indices.
 */
export function applyTo(doc: Doc, type: DocumentType, op: Operation, context: WriteContext): Operation {
  return mapErrors(() => {
    if (type === 'doc') {
      const target = openPath(doc, op, context, PATH_TYPES)
      return apply(target, contentType(Array.isArray(op.of) ? op.of.at(-1) : op.of), op, context)
    }
    if (op.path !== undefined) refuse('OP_INVALID', '"path" is for documents of type "doc"')
    return apply(rootOf(doc, type), type, op, context)
  })
}

function apply(target: Container, type: ContentType, op: Operation, context: WriteContext): Operation {
  kindOf(op)
  requireShown(target, type)
  if (type === 'record' || type === 'richtext') return applyToStruct(target, type, op, context)
  if (target instanceof Struct && type === 'ormap' && (op.type === 'set' || op.type === 'merge')) {
    const values = op.type === 'set' ? { [text(op, 'key')]: member(op, 'value') } : member(op, 'value')
    applyToStruct(target, 'record', { type: 'set', values }, { ...context, past: undefined })
    return op
  }
  context.past?.written.add(target)
  const effective =
    (target instanceof Rga && applyToList(target, op, context)) ||
    (target instanceof OrMap && applyToKeys(target, op, context)) ||
    (target instanceof Tree && applyToTree(target, op, context))
  return effective || applyOperation(target, op, context)
}

/** Refuses to begin a second field of a name, if the record has one of another type that would hide it. */
function requireShown(target: Container, type: ContentType): void {
  const { parent, step } = placeOf(target)
  const isNew = parent instanceof OrMap ? target instanceof Struct : parent instanceof Struct && isUnwritten(target)
  if (parent === undefined || !isNew) return
  const shown = childOf(parent, step)
  if (shown === undefined || shown === target) return
  const isReleased = tagOf(target) !== tags.struct
  if (isReleased && (placeOf(parent).parent === undefined || tagOf(shown) < tagOf(target))) return
  refuse('OP_INVALID', `the field "${step}" has the type "${typeOf(shown)}", not "${type}"`)
}

function applyToStruct(target: Container, type: ContentType, op: Operation, context: WriteContext): Operation {
  const found = isRichText(target) ? 'richtext' : typeOf(target)
  if (!(target instanceof Struct) || (found === 'richtext' && type === 'record')) {
    refuse('OP_INVALID', `the value at ${JSON.stringify(target.path())} has the type "${found}", not "${type}"`)
  }
  const { type: kind, path: _, of: __, ...members } = op
  if (kind !== 'set') refuse('OP_INVALID', `"${kind}" is not an operation of the type "${type}"`)
  if (type === 'record') {
    onlyMembers(op, 'values', 'types')
    patchRecord(target, fieldsIn(member(op, 'values')), Shape.of(target, fieldsIn(op.types ?? {})), context)
  } else if (isContent(members)) patchRichText(target, members, context)
  else refuse('OP_INVALID', 'expected one of "markdown", "html" and "prosemirror"')
  return op
}

function applyToKeys(map: OrMap, op: Operation, context: WriteContext): Operation | undefined {
  if (op.type !== 'update') return applyToMap(map, op, context) ? op : undefined
  return update(op, (key, type) => map.open(key, specOf(PATH_TYPES.named(type, map, key))), context)
}

function applyToTree(tree: Tree, op: Operation, context: WriteContext): Operation | undefined {
  const nodeOf = (id: string): Struct => tree.byId(id) ?? refuse('OP_INVALID', `no node ${JSON.stringify(id)}`)
  if (op.type === 'update') return update(op, (key, type) => nodeOf(text(op, 'id')).field(key, specFor(type)), context)
  if (op.type !== 'create') return undefined
  const { values = {}, types = {}, ...bare } = op
  const fields = fieldsIn(values)
  for (const name of ['id', 'children']) {
    if (Object.hasOwn(fields, name)) refuse('OP_INVALID', `"${name}" is a name that every node has`)
  }
  const id = applyOperation(tree, bare, context).id as string
  writeRecord(nodeOf(id), fields, Shape.of(tree, ['tree', fieldsIn(types)]).inner, context, true)
  return { ...op, id }
}

function update(op: Operation, open: (key: string, type: ContentType) => Container, context: WriteContext): Operation {
  onlyMembers(op, 'id', 'key', 'op')
  const type = contentType(op.of)
  return { ...op, op: apply(open(text(op, 'key'), type), type, operation(op, 'op'), context) }
}

/** Writes a whole document inside `doc.change`. Throws `OperationError`. */
export function put(doc: Doc, type: DocumentType, value: JsonValue, context: WriteContext): void {
  mapErrors(() => {
    if (type !== 'doc') putValue(rootOf(doc, type), value, undefined, context)
    else {
      const fields = putFields(doc, value, (field) => clear(field, context))
      for (const [name, field] of fields) putField(doc, name, field, context)
    }
  })
}

function putField(doc: Doc, name: string, { type: named, value, types }: JsonObject, context: WriteContext): void {
  const type = contentType(named)
  const isRecord = type === 'ormap' && meansRecord(doc.find([]) as Struct, name)
  const target = doc.field(name, specFor(isRecord ? 'record' : type))
  requireShown(target, type)
  const fields = types === undefined ? undefined : fieldsIn(types)
  const declared = type === 'richtext' ? type : type === 'record' || isRecord ? fields : fields && [type, fields]
  putValue(target, value as JsonValue, declared, context)
}

function putValue(target: Container, value: JsonValue, declared: JsonValue | undefined, context: WriteContext): void {
  const shape = Shape.of(target, declared)
  const isCollection = [Struct, Rga, Tree].some((type) => target instanceof type)
  if (shape.declaredType || isCollection || (target instanceof OrMap && !shape.isJson))
    write(target, value, shape, context)
  else writeValue(target, value, context)
}
