/**
 * Detects operations that send a whole value, which is diffed against the stored one. With `since`, the diff must be
 * against the version that the client read. All other operations state explicitly what they change.
 */
import { type Container, type Doc, type JsonValue, OrMap, Rga, Struct, Text } from '@joinery/core'
import { below, type Found, isArray, isObject, type JsonObject, placeOf } from '@joinery/core/internal'
import { type DocumentType, type Operation, ROOT_FIELD } from '@joinery/sync'
import { childAt, tokensOf } from '../records/pointers.ts'
import type { Shape } from '../records/shape.ts'
import { isTypedMember, isTypedStep, setsContainer, setsRecords } from '../records/typed-values.ts'

/** Unwraps nested `update` operations. The result gets the type (`of`) of its enclosing `update`. */
export function innermost(op: Operation): Operation {
  if (op.type !== 'update' || !isObject(op.op)) return op
  return innermost({ ...op.op, ...(op.op.type !== 'update' && { of: op.of ?? null }) })
}

function typeNamedBy(op: Operation): JsonValue | undefined {
  const { of } = innermost(op)
  return isArray(of) ? of.at(-1) : of
}

/** Whether an operation sets a record or a rich text, or assigns a whole value. */
export function setsRecord(op: Operation): boolean {
  const type = typeNamedBy(op)
  return op.type === 'assign' || type === 'record' || (type === 'richtext' && innermost(op).type !== 'suggest')
}

export const isPatch = (op: Operation): boolean => ['merge', 'patch'].includes(`${innermost(op).type}`)

/** Returns the container that an operation edits, or undefined if it does not exist. Creates nothing. */
export function targetOf(doc: Doc, type: DocumentType, op: Operation): Container | undefined {
  return stepsOf(type, op).reduce<Container | undefined>(childAt, doc.find([]))
}

export function stepsOf(type: DocumentType, op: Operation): JsonValue[] {
  const steps = type === 'doc' && isArray(op.path) ? [...op.path] : [ROOT_FIELD]
  for (let at = op; at.type === 'update' && isObject(at.op); at = at.op) {
    steps.push(...[at.id, at.key].filter((step) => step !== undefined))
  }
  return steps
}

/** Whether an operation is written as a diff against the stored value. `root` is the document's shape. */
export function writesDifference(doc: Doc, type: DocumentType, outer: Operation, root: Shape): boolean {
  if (typeNamedBy(outer) === 'record' || outer.type === 'assign') return true
  const op = innermost(outer)
  if (typeNamedBy(outer) === 'richtext' || !['set', 'merge', 'patch'].includes(`${op.type}`)) return false
  const target = targetOf(doc, type, outer)
  if (!(target instanceof OrMap)) return target instanceof Struct
  const shape = root.at(target)
  if (op.type === 'patch') {
    const steps = isArray(op.patch) ? op.patch.filter(isObject) : []
    return steps.some((step) => writesOver(target, step) || isTypedStep(target, step, shape))
  }
  if (op.type === 'set') return setsContainer(target, op) || setsRecords(op, shape)
  if (!isObject(op.value)) return false
  return (
    isInRecord(target) ||
    mergesOver(target, op.value) ||
    Object.entries(op.value).some(([key, value]) => isTypedMember(target, key, value, shape))
  )
}

/** Whether an operation overwrites an existing record. */
export function overwritesRecord(doc: Doc, type: DocumentType, outer: Operation): boolean {
  const [target, op] = [targetOf(doc, type, outer), innermost(outer)]
  if (!(target instanceof OrMap)) return target instanceof Struct && (op.type === 'set' || op.type === 'merge')
  return writtenKeys(op).some((key) => childAt(target, key) instanceof Struct)
}

/** Returns the map keys whose values an operation replaces with an object or modifies in place. */
function writtenKeys({ type, key, value, patch }: Operation): JsonValue[] {
  if (type === 'set') return isObject(value) ? [key ?? null] : []
  if (type === 'merge') return isObject(value) ? Object.keys(value).filter((name) => isObject(value[name])) : []
  const steps = isArray(patch) ? patch.filter(isObject).filter(({ op }) => op !== 'test') : []
  return steps.flatMap((step) => {
    const tokens = tokensOf(`${step.path}`)
    return tokens.length > 1 || isObject(step.value) ? tokens.slice(0, 1) : []
  })
}

/** Whether a container is inside a record. The document root is a struct but does not count. */
function isInRecord(container: Container): boolean {
  const { parent } = placeOf(container)
  return (
    parent !== undefined && placeOf(parent).parent !== undefined && (parent instanceof Struct || isInRecord(parent))
  )
}

const hasParts = (found: Found): boolean => [OrMap, Rga, Text, Struct].some((type) => found instanceof type)

function mergesOver(map: OrMap, patch: JsonObject): boolean {
  return Object.entries(patch).some(([key, value]) => {
    const found = below(map, key)
    return found instanceof OrMap && isObject(value) ? mergesOver(found, value) : value !== null && hasParts(found)
  })
}

function writesOver(map: OrMap, { op, path }: JsonObject): boolean {
  if (op === 'test' || op === 'remove' || typeof path !== 'string') return false
  let [parent, found]: Found[] = [undefined, map]
  for (const token of tokensOf(path)) {
    parent = found
    found = childAt(parent, parent instanceof Rga ? Number(token) : token)
  }
  return hasParts(found) && (op === 'replace' || !(parent instanceof Rga))
}
