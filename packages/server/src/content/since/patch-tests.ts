/** JSON Patch `test` steps guard against concurrent edits, so they are checked against the current document. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'

/** Separates a patch's `test` steps from the rest. Tests of values that the patch itself wrote stay in `rest`. */
export function splitTests(op: Operation): { readonly tests?: Operation; readonly rest: Operation } {
  if (op.type === 'update' && isObject(op.op)) {
    const { tests, rest } = splitTests(op.op)
    return { ...(tests && { tests: { ...op, op: tests } }), rest: { ...op, op: rest } }
  }
  if (op.type !== 'patch' || !isArray(op.patch)) return { rest: op }
  const [tests, rest, written]: [JsonValue[], JsonValue[], Set<string>] = [[], [], new Set()]
  for (const step of op.patch) {
    const { op: kind, path, from } = isObject(step) ? step : { op: null, path: null, from: null }
    const isGuard = kind === 'test' && ![...written].some((scope) => overlap(scope, `${path}/`))
    ;(isGuard ? tests : rest).push(step)
    if (kind !== 'test') written.add(scopeOf(`${path}`))
    if (kind === 'move') written.add(scopeOf(`${from}`))
  }
  return tests.length === 0 ? { rest: op } : { tests: { ...op, patch: tests }, rest: { ...op, patch: rest } }
}

/** Returns the path prefix that a step affects. For an array index, this is the whole array. */
const scopeOf = (pointer: string): string => `${pointer.replace(/\/(?:\d+|-)$/, '')}/`

const overlap = (one: string, other: string): boolean => one.startsWith(other) || other.startsWith(one)
