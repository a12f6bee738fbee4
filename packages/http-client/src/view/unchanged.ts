/** Checks that what an operation refers to is the same in two values of a document.  */
import type { JsonValue } from '@joinery/core'
import { canonicalJson, isArray, isObject, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { childOf, isIndex, pointersOf } from './positions.ts'
import { type Path, pathsOf, targetOf } from './touches.ts'

type Value = JsonValue | undefined

export type Unchanged = (op: Operation, before: JsonValue, after: JsonValue) => boolean

const isSame = (before: Value, after: Value): boolean => isSameJson(before ?? null, after ?? null)

/** Compares the values at a path. A list on the way is compared whole, since its value has no ids. */
export function isSameAt([step, ...rest]: Path, before: Value, after: Value): boolean {
  if (step === undefined || isArray(before)) return isSame(before, after)
  return isSameAt(rest, childOf(before, step), childOf(after, step))
}

export const keepsPositions: Unchanged = (outer, before, after) => {
  const { op, path } = targetOf(outer)
  const paths = op.type === 'patch' ? pointersOf(op).map((steps) => [...path, ...steps]) : pathsOf(outer)
  return paths.every((each) => leadsToSame(each, op, before, after))
}

function leadsToSame([step, ...rest]: Path, op: Operation, before: Value, after: Value): boolean {
  if (step === undefined || (rest.length === 0 && step === op.elem)) return keepsRange(op, before, after)
  if (isArray(before) && !isIndex(step)) return op.index === undefined || isSame(before, after)
  if (isArray(before) && !isSame(childOf(before, step), childOf(after, step))) {
    const isEditedInPlace =
      isArray(after) && isSame(before.toSpliced(Number(step), 1), after.toSpliced(Number(step), 1))
    if (!isEditedInPlace || before.length !== after.length || rest.length === 0) return false
  }
  return leadsToSame(rest, op, childOf(before, step), childOf(after, step))
}

function keepsRange({ type, index, count = 1 }: Operation, before: Value, after: Value): boolean {
  if (typeof index !== 'number') return true
  const [old, now] = [elementsOf(before), elementsOf(after)]
  const end = index + Number(count)
  if (type === 'delete' && !isSame(old.slice(index, end), now.slice(index, end))) return false
  // One element that was edited in place shifts nothing.
  const edited = old.slice(0, index).filter((element, i) => !isSame(element, now[i]))
  return edited.length <= Number(old.length === now.length)
}

const elementsOf = (value: Value): readonly JsonValue[] => (isArray(value) ? value : `${value ?? ''}`.split(''))

/** Also requires that a record's `set` overwrites no edit with which it would have been merged. */
export const keepsMeaning: Unchanged = (outer, before, after) => {
  const { op } = targetOf(outer)
  const setsRecord = op.type === 'set' && isObject(op.values)
  if (setsRecord && pathsOf(outer).some((path) => differsAt(path, before, after))) return false
  return keepsPositions(outer, before, after)
}

function differsAt([step, ...rest]: readonly JsonValue[], before: JsonValue = null, after: JsonValue = null): boolean {
  if (step === undefined) return !isSameJson(before, after)
  if (isArray(before)) return !isArray(after) || losesValue(before, after, rest[0])
  return differsAt(rest, childOf(before, step), childOf(after, step))
}

/** Checks a field in all records, since the value of a list has no ids. Tree nodes are compared whole. */
function losesValue(before: readonly JsonValue[], after: readonly JsonValue[], field: JsonValue | undefined): boolean {
  const keyOf = (record: JsonValue): string =>
    canonicalJson(childOf(record, 'children') === undefined ? (childOf(record, field) ?? null) : record)
  const missing = new Map<string, number>()
  for (const key of before.map(keyOf)) missing.set(key, (missing.get(key) ?? 0) + 1)
  for (const key of after.map(keyOf)) missing.set(key, (missing.get(key) ?? 0) - 1)
  return [...missing.values()].some((count) => count > 0)
}
