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
import { applyOperation, type Operation } from '@joinery/sync'
import { array, member, onlyMembers, stampOf, text } from '@joinery/sync/internal'
import { hasContent, isTransfer } from '../rich-text/content.ts'
import { copiesIn, withCopies } from '../rich-text/copies.ts'
import { type Past, refuse, type WriteContext } from './context.ts'
import { withEmptyLists } from './empty-lists.ts'
import { clearRegister, mirrorPatched, writeHiddenRegister } from './hidden-registers.ts'
import { isMisfit } from './inferred-writes.ts'
import { lineageOf, type Trace } from './lineage.ts'
import { mergePatch, mergeRecord } from './patch.ts'
import { isContainer } from './places.ts'
import { presentPointer, tokensOf } from './pointers.ts'
import { requireFit } from './require-fit.ts'
import { Shape } from './shape.ts'
import { keepTypes, transfersIn } from './transferred-types.ts'
import {
  editsRecordField,
  holdsTyped,
  isTypedMember,
  isTypedStep,
  pointersOf,
  setsContainer,
  setsRecords,
} from './typed-values.ts'
import { takes } from './types.ts'
import { memberType, removeKey, writeKey, writeMember } from './write.ts'
import { writeJson } from './write-json.ts'

/** Applies a map operation that involves typed values. Returns false if `@joinery/sync` should apply it instead. */
export function applyToMap(map: OrMap, op: Operation, context: WriteContext): boolean {
  if (op.type !== 'set' && op.type !== 'merge' && op.type !== 'patch') return false
  const shape = Shape.of(map, context)
  // Added scalars stay plain, since existing clients read them with `getLww`. Moved or copied values keep their type.
  const addsPlain = !context.isStrict && (op.type !== 'patch' || !array(op, 'patch').some(isTransfer))
  const allowsPlain = !context.isStrict && !editsRecordField(map, op)
  const patching = { ...context, addsPlain, allowsPlain }
  if (op.type === 'patch') return patch(map, op, shape, patching)
  if (op.type === 'merge') {
    onlyMembers(op, 'value')
    if (isObject(op.value)) merge(map, op.value, shape, patching)
    return isObject(op.value)
  }
  return set(map, op, shape, { ...context, allowsPlain })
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
  if (context.isStrict && setLikeSiblings(map, key, value, shape, context)) return true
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
  if (type === undefined || !takes(type, value)) return false
  if (shape.storage === 'json') writeJson(map, [key], value, context)
  else writeKey(map, key, { type, value, shape: shape.inner }, context)
  return true
}

function merge(map: OrMap, members: Operation, shape: Shape, context: WriteContext): void {
  const seen = context.isStrict && context.past ? context.past.find(map) : map
  for (const [key, value] of Object.entries(members)) {
    // Writing a value that the author sent back unchanged would replace concurrent edits.
    if (context.isStrict && isSameJson(jsonOf(below(seen, key)), value)) continue
    if (isTypedMember(map, key, value, shape)) mergeKey(map, key, value, shape.inner, context)
    else if (!(context.isStrict && mergePlain(map, key, value, shape, context))) {
      applyOperation(map, { type: 'merge', value: { [key]: value } }, context)
    }
  }
}

/** Keeps a map of plain values plain, since its schema may have no lists. Returns false if nothing was merged. */
function mergePlain(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): boolean {
  const found = below(map, key)
  if (found instanceof OrMap && isObject(value)) merge(found, value, shape.at(found), context)
  else if (value === null || typeof value !== 'object' || isContainer(found)) return false
  else if (shape.storage === 'json') return false
  else if (shape.inner.elementType) return setLikeSiblings(map, key, mergePatch(undefined, value), shape, context)
  else writeKey(map, key, { type: 'lww', value: mergePatch(map.getLww(key), value), shape: shape.inner }, context)
  return true
}

function mergeKey(map: OrMap, key: string, value: JsonValue, shape: Shape, context: WriteContext): void {
  const present = childOf(map, key)
  if (value === null) removeKey(map, key, context)
  else if (present instanceof OrMap && isObject(value))
    merge(present, value, shape.isTyped ? shape : shape.at(present), context)
  else if (present instanceof Struct && isObject(value) && !shape.isRichTextFor(value)) {
    mergeRecord(present, value, shape, { ...context, allowsPlain: false })
  } else {
    const before = present instanceof Struct ? undefined : present?.toJSON()
    const after = mergePatch(before, value)
    writePatched(map, key, after, shape, context)
    mirrorPatched(map, { [key]: before ?? null }, { [key]: after }, context)
  }
}

/** Writes a map value with its inferred type. Except in maps of records, falls back to JSON on a mismatch. */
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
    if (!isMisfit(error)) throw error
    if (context.isStrict && error.code !== 'VALUE_UNREACHABLE') throw error
    // Recreate a grow-only counter to lower it. For other mismatches, the caller validates and writes plain JSON.
    removeKey(map, key, context)
    return error.code === 'VALUE_UNREACHABLE' && found !== undefined && writeTyped(map, key, value, shape, context)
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
