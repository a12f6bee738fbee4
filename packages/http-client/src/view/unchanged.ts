/** Checks that what an operation refers to is the same in two values of a document. */
import type { JsonValue } from '@joinery/core'
import { canonicalText, isArray, isObject, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { alignLists } from '../rebase/align.ts'
import { childOf, isIndex } from './positions.ts'
import { type Path, pathsOf, targetOf } from './touches.ts'

type Value = JsonValue | undefined

const isSame = (before: Value, after: Value): boolean => isSameJson(before ?? null, after ?? null)

/** Compares the values at a path. A list on the way is compared whole, since its value has no ids. */
export function isSameAt([step, ...rest]: Path, before: Value, after: Value): boolean {
  if (step === undefined || isArray(before)) return isSame(before, after)
  return isSameAt(rest, childOf(before, step), childOf(after, step))
}

/** Whether an operation is a record's `set` that would overwrite an edit with which it should have been merged. */
export function overwritesEdit(outer: Operation, before: JsonValue, after: JsonValue): boolean {
  const { op } = targetOf(outer)
  return op.type === 'set' && isObject(op.values) && pathsOf(outer).some((path) => differsAt(path, before, after))
}

/** Whether an operation counts in a record that it names by id, and whose list has changed. Values show no ids. */
export function countsBelowId(outer: Operation, before: Value, after: Value): boolean {
  const { op, path } = targetOf(outer)
  const isBelowId = path.some((step, i) => !isIndex(step) && isArray(path.slice(0, i).reduce(childOf, before)))
  return op.index !== undefined && isBelowId && !isSameAt(path, before, after)
}

function differsAt([step, ...rest]: readonly JsonValue[], before: JsonValue = null, after: JsonValue = null): boolean {
  if (step === undefined) return !isSameJson(before, after)
  if (isArray(before)) return !isArray(after) || losesValue(before, after, rest[0])
  return differsAt(rest, childOf(before, step), childOf(after, step))
}

/** Checks a field in all records, since the value of a list has no ids. Tree nodes are compared whole. */
function losesValue(before: readonly JsonValue[], after: readonly JsonValue[], field: JsonValue | undefined): boolean {
  const keyOf = (record: JsonValue): string =>
    canonicalText(childOf(record, 'children') === undefined ? (childOf(record, field) ?? null) : record)
  const [old, now] = [before.map(keyOf), after.map(keyOf)]
  const missing = new Map<string, number>()
  for (const key of old) missing.set(key, (missing.get(key) ?? 0) + 1)
  for (const key of now) missing.set(key, (missing.get(key) ?? 0) - 1)
  if ([...missing.values()].some((count) => count > 0)) return true
  // Another record may have taken the former value, as a new one with the default does.
  return alignLists(before, after).some((to, from) => to !== undefined && old[from] !== now[to])
}
