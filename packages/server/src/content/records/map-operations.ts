/** Map operations that preserve typed values. The operations in `@joinery/sync` would replace them with plain JSON. */
import { Doc, type JsonValue, OrMap, Struct, specOf } from '@joinery/core'
import {
  below,
  childOf,
  fits,
  isEditedElsewhereAfter,
  isObject,
  isSameJson,
  type JsonObject,
  jsonOf,
} from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import { applyOperation, type Operation, OperationError } from '@joinery/sync'
import { array, member, onlyMembers, stampOf, text } from '@joinery/sync/internal'
import { hasContent, isTransfer } from '../rich-text/content.ts'
import { copiesIn, withCopies } from '../rich-text/copies.ts'
import { type Past, refuse, type WriteContext } from './context.ts'
import { withEmptyLists } from './empty-lists.ts'
import { clearRegister, mirrorPatched, writeHiddenRegister } from './hidden-registers.ts'
import { lineageOf, type Trace } from './lineage.ts'
import { mergePatch, mergeRecord } from './patch.ts'
import { isContainer } from './places.ts'
import { presentPointer, tokensOf } from './pointers.ts'
import { requireFit } from './require-fit.ts'
import { Shape } from './shape.ts'
import { keepTypes, transfersIn } from './transferred-types.ts'
import { holdsTyped, isTypedMember, isTypedStep, pointersOf, setsContainer, setsRecords } from './typed-values.ts'
import { takes } from './types.ts'
import { memberType, removeKey, writeKey, writeMember } from './write.ts'
import { writeJson } from './write-json.ts'

/** Applies a map operation that involves typed values. Returns false if `@joinery/sync` should apply it instead. */
export function applyToMap(map: OrMap, op: Operation, context: WriteContext): boolean {
  if (op.type !== 'set' && op.type !== 'merge' && op.type !== 'patch') return false
  const shape = Shape.of(map, context)
  if (op.type === 'patch') return patch(map, op, shape, context)
  if (op.type === 'merge') {
    onlyMembers(op, 'value')
    if (isObject(op.value)) merge(map, op.value, shape, context)
    return isObject(op.value)
  }
  return set(map, op, shape, context)
}

/**
 * Applies a `set` to the key's existing container. If the value went into a new register instead, the container would
 * reappear as soon as someone edited it.
 */
function set(map: OrMap, op: Operation, shape: Shape, context: WriteContext): boolean {
  onlyMembers(op, 'key', 'value', 'ts_unix_ns')
  const [key, value] = [text(op, 'key'), member(op, 'value')]
  const { timeMicros } = stampOf(op, context)
  // Drop the `set` if it is older than a client edit of the value. HTTP edits do not count: they are stamped on
  // arrival, so the first of several queued `set` operations would override the rest.
  if (timeMicros !== undefined && setsContainer(map, op) && isEditedElsewhereAfter(map, key, timeMicros)) return true
  requireFit(map, value, shape.inner, context)
  // Without a schema, a hidden register orders the writes of an existing container by their timestamps.
  const isOrdered = context.examples.schema === undefined && setsContainer(map, op)
  if (!isOrdered && setLikeSiblings(map, key, value, shape, context)) return true
  if (setsRecords(op, shape)) {
    writePatched(map, key, value, shape.inner, context)
    return true
  }
  if (!setsContainer(map, op)) return false
  if (timeMicros !== undefined && timeMicros < (map.writes(key)[0]?.timeMicros ?? 0)) return true
  clearRegister(map, key)
  if (!writeTyped(map, key, value, shape.inner, context)) {
    if (!fits(below(map, key), value)) {
      removeKey(map, key, context)
      return false
    }
    writeJson(map, [key], value, context)
  }
  writeHiddenRegister(map, key, value, stampOf(op, context))
  return true
}

/** Writes a value with the type that all values of the map have. Returns false if they are plain or mixed JSON. */
function setLikeSiblings(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): boolean {
  requireFit(map, value, shape.inner, context)
  const type = shape.inner.elementType
  if (map === context.mixed || type === undefined || !takes(type, value)) return false
  if (shape.storage === 'json') writeJson(map, [key], value, context)
  else writeKey(map, key, { type, value, shape: shape.inner }, context)
  return true
}

function merge(map: OrMap, members: Operation, shape: Shape, context: WriteContext): void {
  const seen = context.past ? context.past.find(map) : map
  for (const [key, value] of Object.entries(members)) {
    // Writing a value that the author sent back unchanged would replace concurrent edits.
    if (isSameJson(jsonOf(below(seen, key)), value)) continue
    if (isTypedMember(map, key, value, shape)) mergeKey(map, key, value, shape.inner, context)
    else if (!mergePlain(map, key, value, shape, context)) {
      applyOperation(map, { type: 'merge', value: { [key]: value } }, context)
    }
  }
}

/** Keeps a map of plain values plain, since its schema may have no lists. Returns false if nothing was merged. */
function mergePlain(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): boolean {
  const found = below(map, key)
  if (found instanceof OrMap && isObject(value)) merge(found, value, shape.at(found), context)
  else if (value === null || typeof value !== 'object' || isContainer(found)) return false
  else if (shape.storage === 'json' || map === context.mixed) return false
  else if (shape.inner.elementType) return setLikeSiblings(map, key, mergePatch(undefined, value), shape, context)
  // Scalars do not show that a map keeps its values plain.
  else if (shape.storage === 'unknown' && context.examples.schema === undefined) return false
  else writeKey(map, key, { type: 'lww', value: mergePatch(map.getLww(key), value), shape: shape.inner }, context)
  return true
}

function mergeKey(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  const present = childOf(map, key)
  if (value === null) removeKey(map, key, context)
  else if (present instanceof OrMap && isObject(value))
    merge(present, value, shape.isTyped ? shape : shape.at(present), context)
  else if (present instanceof Struct && isObject(value) && !shape.isRichTextFor(value)) {
    mergeRecord(present, value, shape, context)
  } else {
    const before = present instanceof Struct ? undefined : present?.toJSON()
    const after = mergePatch(before, value)
    writePatched(map, key, after, shape, context)
    mirrorPatched(map, { [key]: before ?? null }, { [key]: after }, context)
  }
}

/** Writes a map value with its inferred type. Values of untyped maps are written as JSON. */
function writePatched(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  if (!isSameJson(jsonOf(below(map, key)), value)) requireFit(map, value, shape, context)
  if (shape.elementType === 'record') writeKey(map, key, { type: 'record', value, shape }, context)
  else if (!writeTyped(map, key, value, shape, context)) writeJson(map, [key], value, context)
}

function writeTyped(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): boolean {
  const found = below(map, key)
  const type = memberType(found, value, shape)
  if (type === 'lww' || !takes(type, value) || !(shape.isTyped || holdsTyped(found))) return false
  try {
    writeMember(map, key, value, shape, context)
    return true
  } catch (error) {
    if (!(error instanceof OperationError && error.code === 'VALUE_UNREACHABLE') || found === undefined) throw error
    // Recreate a grow-only counter to lower it.
    removeKey(map, key, context)
    return writeTyped(map, key, value, shape, context)
  }
}

function patch(map: OrMap, op: Operation, shape: Shape, context: WriteContext): boolean {
  const steps = array(op, 'patch')
  const typed = withRelated(
    steps.filter((step) => isTypedStep(map, step, shape)),
    steps,
  )
  if (typed.size === 0) return false
  const own = steps.filter((step) => typed.has(step))
  const present = context.past === undefined ? own : withPresentIndices(map, own, shape, context.past)
  if (present === undefined) return false
  patchTyped(map, { ...op, patch: present }, shape.inner, context)
  applyOperation(map, { ...op, patch: steps.filter((step) => !typed.has(step)) }, context)
  return true
}

const isTest = (step: JsonValue): step is Operation & { path: string } =>
  isObject(step) && step.op === 'test' && typeof step.path === 'string'

/** Translates the steps' indices to the current state. Returns undefined if `@joinery/sync` must do so. */
function withPresentIndices(map: OrMap, steps: JsonValue[], shape: Shape, past: Past): JsonValue[] | undefined {
  const pointers = steps.flatMap(pointersOf)
  if (steps.every(isTest)) return steps.map((step) => ({ ...step, path: presentPointer(map, step.path, past) }))
  if (shape.inner.elementType !== 'record') {
    return pointers.some((pointer) => /.\/\d+(?:\/|$)/.test(pointer)) ? undefined : steps
  }
  if (pointers.some((pointer) => /^\/[^/]*\/.*\/\d+(?:\/|$)/.test(pointer))) {
    refuse(
      'OP_INVALID',
      'a patch against an earlier version cannot use list indices inside a record: address the list with "path"',
    )
  }
  return steps
}

const keyOf = (pointer: string): string => tokensOf(pointer)[0] ?? ''

/** Returns `some`, plus all steps that share a map key with them, directly or transitively. */
function withRelated(some: readonly JsonValue[], all: readonly JsonValue[]): Set<JsonValue> {
  if (some.length > 0 && all.flatMap(pointersOf).includes('')) return new Set(all)
  const byKey = new Map<string, JsonValue[]>()
  for (const step of all) {
    for (const key of pointersOf(step).map(keyOf)) if (!byKey.get(key)?.push(step)) byKey.set(key, [step])
  }
  const related = new Set(some)
  for (const step of related) {
    for (const key of pointersOf(step).map(keyOf)) {
      for (const other of byKey.get(key) ?? []) related.add(other)
      byKey.delete(key)
    }
  }
  return related
}

/** Applies a JSON Patch to plain copies of the affected values, and writes back the difference. */
function patchTyped(map: OrMap, op: Operation, shape: Shape, context: WriteContext): void {
  const steps = array(op, 'patch')
  const pointers = steps.flatMap(pointersOf)
  const keys = pointers.includes('') ? map.keys() : [...new Set(pointers.map(keyOf))].filter((key) => map.has(key))
  const before = Object.fromEntries(keys.map((key) => [key, childOf(map, key)?.toJSON() ?? null]))
  const trace: Trace = { json: before, container: map }
  const after = patched(before, { ...op, patch: withEmptyLists(trace, steps, shape) }, context)
  if (steps.every(isTest)) return
  const lineage = lineageOf(trace)
  const transfers = steps.some(isTransfer) ? transfersIn(trace) : []
  const copies = hasContent(steps) ? keys.flatMap((key) => copiesIn(childOf(map, key))) : []
  for (const [key, value] of Object.entries(after)) {
    writePatched(map, key, withCopies(value, childOf(map, key), copies, lineage), shape, { ...context, lineage })
  }
  for (const key of keys) if (!Object.hasOwn(after, key)) removeKey(map, key, context)
  keepTypes(map, after, transfers, context)
  mirrorPatched(map, before, after, context)
}

function patched(members: JsonObject, op: Operation, { node, nowMicros, driftMsMax }: WriteContext): JsonObject {
  const scratch = new Doc({ actor: newActor('patch'), incarnation: 'patch' })
  const copy = scratch.field('copy', specOf<OrMap>('ormap'))
  scratch.change(() => {
    for (const [key, value] of Object.entries(members)) copy.setLww(key, value)
    applyOperation(copy, op, { node, nowMicros, driftMsMax })
  })
  return copy.toJSON() as JsonObject
}
