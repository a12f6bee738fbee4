/**
 * Operations on a document. A single-container document has one root field, `value`. A `doc` has arbitrary fields, so
 * operations name their target: `path` lists the field, keys and elements leading to it, and `of` their types.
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
  Tree,
  TwoPhaseSet,
  type TypeName,
  tags,
} from '@joinery/core'
import { childOf, containerSpec, tagOf } from '@joinery/core/internal'
import { applyOperation, mapErrors, type OperationContext } from './apply-operation.ts'
import { type DocumentType, invalid, type Operation, type OperationType, operationType } from './operation.ts'
import { idsOf } from './sequence-operations.ts'
import { writeValue } from './write-value.ts'

/** The name of the root field of a single-container document. */
export const ROOT_FIELD = 'value'

/**
 * Applies one operation to a document. Must be called inside `doc.change`. Throws `OperationError`.
 * @returns the effective operation, with translated indices replaced by element ids.
 */
export function applyToDocument(doc: Doc, type: DocumentType, op: Operation, context: OperationContext): Operation {
  if (type !== 'doc') {
    if (op.path !== undefined) invalid('"path" requires a document of type "doc"')
    return applyOperation(rootOf(doc, type), op, context)
  }
  const target = mapErrors(() => openPath(doc, op, context, PLAIN_TYPES))
  return applyOperation(target, op, context)
}

/** Returns the root container of a single-container document. */
export function rootOf(doc: Doc, type: OperationType): Container {
  return doc.field(ROOT_FIELD, containerSpec(type))
}

/** Returns the JSON value of a document. */
export function documentValue(doc: Doc, type: DocumentType): JsonValue {
  return type === 'doc' ? doc.toJSON() : rootOf(doc, type).toJSON()
}

/** Resets a document and writes a new value. Throws `VALUE_UNREACHABLE` if no operations can produce that value. */
export function putDocument(doc: Doc, type: DocumentType, value: JsonValue, context: OperationContext): void {
  if (type !== 'doc') {
    writeValue(rootOf(doc, type), value, context)
    return
  }
  for (const [name, field] of putFields(doc, value, (omitted) => resetField(omitted, context))) {
    const spec = containerSpec<Container>(operationType(field.type))
    writeValue(
      mapErrors(() => doc.field(name, spec)),
      field.value as JsonValue,
      context,
    )
  }
}

/** Resets the fields that `value` omits, and returns the fields it contains, each as `{ type, value }`. */
export function putFields(doc: Doc, value: JsonValue, reset: (field: Container) => void): [string, Operation][] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    invalid('the value of a "doc" must map field names to { "type", "value" }')
  }
  const fields = Object.entries(value).map(([name, field]): [string, Operation] => [name, typedValue(field)])
  for (const name of Object.keys(doc.toJSON() as object)) {
    const field = doc.find([name])
    if (field !== undefined && !Object.hasOwn(value, name)) reset(field)
  }
  return fields
}

/**
 * Resets a root field. A register cannot be unset, so it is set to null. Counters and grow-only sets have no reset, so
 * their initial value is written. Throws `VALUE_UNREACHABLE` if that is impossible.
 */
export function resetField(field: Container, context: OperationContext): void {
  if (field instanceof LwwRegister) writeValue(field, null, context)
  else if (field instanceof GCounter || field instanceof PnCounter || field instanceof BoundedCounter) {
    writeValue(field, 0, context)
  } else if (field instanceof GSet || field instanceof TwoPhaseSet) writeValue(field, [], context)
  else mapErrors(() => field.observedReset())
}

function typedValue(field: JsonValue): Operation {
  if (typeof field !== 'object' || field === null || Array.isArray(field)) invalid('a field needs "type" and "value"')
  if ((field as Operation).value === undefined) invalid('a field needs a "value"')
  return field as Operation
}

/** Decides the types of the containers on a path. */
export interface PathTypes {
  /** Resolves a type name from an operation's `of` property. Throws `TYPE_UNKNOWN`. */
  named(name: JsonValue | undefined, parent: Container, step: JsonValue): TypeName
  /** Returns the type for a missing container whose type is not given in `of`. */
  absent(parent: Container, step: string): TypeName
}

const PLAIN_TYPES: PathTypes = { named: operationType, absent: () => 'ormap' }

const nameOf = (tag: number): TypeName | undefined =>
  (Object.keys(tags) as TypeName[]).find((name) => tags[name] === tag)

/** Returns the container at an operation's `path`, creating missing containers on the way. */
export function openPath(doc: Doc, op: Operation, context: OperationContext, types: PathTypes): Container {
  const { path, of } = op
  if (!Array.isArray(path) || typeof path[0] !== 'string') {
    invalid('"path" must be an array that starts with a field name')
  }
  if (Array.isArray(of) && of.length !== path.length) invalid('"of" must have one type for each segment of "path"')
  let at = doc.find([]) as Container
  for (const [i, step] of (path as readonly JsonValue[]).entries()) {
    // `of` is either the type of the last container, or an array with one type per path segment.
    const isNamed = Array.isArray(of) || i === path.length - 1
    const named = isNamed ? types.named(Array.isArray(of) ? of[i] : of, at, step) : undefined
    at = at instanceof Rga ? openElement(at, step, context) : openStep(at, step, named, types)
  }
  return at
}

function openStep(at: Container, step: JsonValue, named: TypeName | undefined, types: PathTypes): Container {
  if (typeof step !== 'string' || !(at instanceof Struct || at instanceof OrMap || at instanceof Tree)) {
    invalid(`cannot resolve path segment ${JSON.stringify(step)}`)
  }
  if (at instanceof Tree) return childOf(at, step) ?? invalid(`node ${JSON.stringify(step)} does not exist`)
  const present = named === undefined ? childOf(at, step) : undefined
  const spec = containerSpec<Container>(named ?? (present && nameOf(tagOf(present))) ?? types.absent(at, step))
  return at instanceof Struct ? at.field(step, spec) : at.open(step, spec)
}

function openElement(at: Rga, step: JsonValue, context: OperationContext): Container {
  const seen = typeof step === 'number' ? context.seenIds?.(at) : undefined
  const id = (seen && idsOf(seen).at(step as number)) ?? step
  // Throw a distinct error if the id is unknown rather than deleted, because a later retry may succeed.
  if (typeof id === 'string') at.resolveCursor(`<${id}`)
  const index = typeof id === 'number' ? id : typeof id === 'string' ? at.indexOf(id) : undefined
  const element = index === undefined ? undefined : childOf(at, index)
  if (element !== undefined) return element
  const missing = `no container at ${JSON.stringify(step)}`
  if (typeof id === 'string' && index === undefined) invalid(`${missing}: the element was deleted`)
  if (index !== undefined && Number.isInteger(index) && index >= 0 && index < at.length)
    invalid(`${missing}: the element is a plain value, so delete it from the list and insert a new one`)
  return invalid(`${missing}: use the id of an element, or an index below the list's length of ${at.length}`)
}
