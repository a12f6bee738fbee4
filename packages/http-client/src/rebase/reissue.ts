/** Decides whether an entry keeps its meaning when its base version is no longer available. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject, isSameJson } from '@joinery/core/internal'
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

/** Compares a list as a whole, since its value has no element ids. */
function differsAt([step, ...rest]: readonly JsonValue[], before: JsonValue = null, after: JsonValue = null): boolean {
  if (step === undefined || isArray(before)) return !isSameJson(before, after)
  return differsAt(rest, childOf(before, step), childOf(after, step))
}
