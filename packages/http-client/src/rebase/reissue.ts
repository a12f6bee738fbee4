/** Decides whether an entry keeps its meaning when its base version is no longer available. */
import type { JsonValue } from '@joinery/core'
import { canonicalJson, isArray, isObject, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { type DocumentRecord, type OpsEntry, sameBase } from '../outbox/records.ts'
import { effectiveSince } from '../outbox/since.ts'
import { pathsOf, targetOf } from '../view/touches.ts'
import { childOf, hasPosition, rebaseOperation } from './operation.ts'

/** Whether an entry could hit other elements in `now`, or overwrite edits with which it would have been merged. */
export function needsItsVersion(entry: OpsEntry, known: DocumentRecord | undefined, now: JsonValue): boolean {
  if (entry.positional) return true
  const seen = known && sameBase(known.base, effectiveSince(entry, known)) ? known.value : undefined
  return entry.ops.some((op) => {
    if (hasPosition(op)) return seen === undefined || rebaseOperation(op, seen, now) === undefined
    return setsRecord(op) && pathsOf(op).some((path) => seen === undefined || differsAt(path, seen, now))
  })
}

function setsRecord(outer: Operation): boolean {
  const { op } = targetOf(outer)
  return op.type === 'set' && isObject(op.values)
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
