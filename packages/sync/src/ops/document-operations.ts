/**
 * Operations on a document. A document of a container type has one root field, `value`. A document of type `doc` has any fields, and its
 * operations name their target: `path` lists field, keys and elements on the way, `of` the types.
 */
import {
  BoundedCounter,
  type Container,
  type Doc,
  GCounter,
  GSet,
  type JsonValue,
  LwwRegister,
  OrMap,
  PnCounter,
  Rga,
  Struct,
  specOf,
  Tree,
  TwoPhaseSet,
  type TypeName,
  tags,
} from '@joinery/core'
import { childOf, tagOf } from '@joinery/core/internal'
import { applyOperation, mapErrors, type OperationContext } from './apply-operation.ts'
import { type DocumentType, invalid, type Operation, type OperationType, operationType } from './operation.ts'
import { writeValue } from './write-value.ts'

/** The name of the root field of a document of one type. */
export const ROOT_FIELD = 'value'

/**
 * Applies one operation to a document of a type, inside `doc.change`. Throws `OperationError`.
 * @returns the operation as it took effect: where indices were translated, in terms of ids.
 */
export function applyToDocument(doc: Doc, type: DocumentType, op: Operation, context: OperationContext): Operation {
  if (type !== 'doc') {
    if (op.path !== undefined) invalid('"path" is for documents of type "doc"')
    return applyOperation(rootOf(doc, type), op, context)
  }
  const target = mapErrors(() => openPath(doc, op, context))
  return applyOperation(target, op, context)
}

/** The container of a document of one type. */
export function rootOf(doc: Doc, type: OperationType): Container {
  return doc.field(ROOT_FIELD, specOf(type))
}

/** The value of a document. */
export function documentValue(doc: Doc, type: DocumentType): JsonValue {
  return type === 'doc' ? doc.toJSON() : rootOf(doc, type).toJSON()
}

/** Writes a whole value: an observed reset plus a write. Throws `VALUE_UNREACHABLE` where no operations of the type lead to it. */
export function putDocument(doc: Doc, type: DocumentType, value: JsonValue, context: OperationContext): void {
  if (type !== 'doc') {
    writeValue(rootOf(doc, type), value, context)
    return
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    invalid('the value of a "doc" is an object of { "type", "value" } by field')
  }
  const fields = Object.entries(value).map(([name, field]) => ({ name, ...typedValue(field) }))
  for (const name of Object.keys(doc.toJSON() as object)) {
    const field = doc.find([name])
    if (field !== undefined && !Object.hasOwn(value, name)) resetField(field, context)
  }
  for (const { name, type: fieldType, value: fieldValue } of fields) {
    writeValue(
      mapErrors(() => doc.field(name, specOf(fieldType))),
      fieldValue,
      context,
    )
  }
}

/**
 * A register at the root cannot become unwritten again; null reads the same. Counters and sets that only grow cannot be reset, either, and
 * return to their initial value if operations lead there. Throws `VALUE_UNREACHABLE`.
 */
function resetField(field: Container, context: OperationContext): void {
  if (field instanceof LwwRegister) writeValue(field, null, context)
  else if (field instanceof GCounter || field instanceof PnCounter || field instanceof BoundedCounter) {
    writeValue(field, 0, context)
  } else if (field instanceof GSet || field instanceof TwoPhaseSet) writeValue(field, [], context)
  else mapErrors(() => field.observedReset())
}

function typedValue(field: JsonValue): { readonly type: OperationType; readonly value: JsonValue } {
  if (typeof field !== 'object' || field === null || Array.isArray(field)) invalid('a field is { "type", "value" }')
  const { type, value } = field as Operation
  if (value === undefined) invalid('a field needs a "value"')
  return { type: operationType(type), value }
}

const names = new Map<number, TypeName>(Object.entries(tags).map(([name, tag]) => [tag, name as TypeName]))

function openPath(doc: Doc, op: Operation, context: OperationContext): Container {
  const { path } = op
  if (!Array.isArray(path) || path.length === 0) invalid('"path" is an array that begins with the name of a field')
  const types = pathTypes(op.of, path.length)
  let at: Container | undefined
  for (const [i, step] of (path as readonly JsonValue[]).entries()) {
    at = at === undefined ? openField(doc, step, types[i]) : openStep(at, step, types[i], context)
  }
  return at as Container
}

/** `of` names the type of the last container, or of every one along the path; others default to what is there, or a map. */
function pathTypes(of: JsonValue | undefined, length: number): (OperationType | undefined)[] {
  if (!Array.isArray(of)) return Array.from({ length }, (_, i) => (i === length - 1 ? operationType(of) : undefined))
  if (of.length !== length) invalid('"of" names as many types as "path" has steps')
  return of.map((name) => operationType(name))
}

function openField(doc: Doc, step: JsonValue, type: OperationType | undefined): Container {
  if (typeof step !== 'string') invalid('"path" begins with the name of a field')
  return doc.field(step, specOf(type ?? typeAt(doc.find([step]))))
}

function typeAt(container: Container | undefined): TypeName {
  return (container === undefined ? undefined : names.get(tagOf(container))) ?? 'ormap'
}

function openStep(
  at: Container,
  step: JsonValue,
  type: OperationType | undefined,
  context: OperationContext,
): Container {
  if (at instanceof Struct && typeof step === 'string') return at.field(step, specOf(type ?? typeAt(childOf(at, step))))
  if (at instanceof OrMap && typeof step === 'string') return at.open(step, specOf(type ?? typeAt(childOf(at, step))))
  if (at instanceof Rga) return openElement(at, step, context)
  if (at instanceof Tree && typeof step === 'string')
    return childOf(at, step) ?? invalid(`no node ${JSON.stringify(step)}`)
  return invalid(`nothing can be below ${JSON.stringify(step)}`)
}

function openElement(at: Rga, step: JsonValue, context: OperationContext): Container {
  const id = typeof step === 'number' ? (context.seenIds?.(at).ids?.at(step) ?? step) : step
  // Refuses an id that was never here, which may be worth another attempt later.
  if (typeof id === 'string') at.resolveCursor(`<${id}`)
  const index = typeof id === 'number' ? id : typeof id === 'string' ? at.indexOf(id) : undefined
  const element = index === undefined ? undefined : childOf(at, index)
  return element ?? invalid(`no container at ${JSON.stringify(step)}`)
}
