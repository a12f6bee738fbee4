/** The `test` steps of a JSON Patch guard against the edits of others, so they compare with the present document. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'

/** Splits a patch into such tests and its other steps. A test of what the patch itself has written is among those. */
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

/** A step at an index shifts the whole array. */
const scopeOf = (pointer: string): string => `${pointer.replace(/\/(?:\d+|-)$/, '')}/`

const overlap = (one: string, other: string): boolean => one.startsWith(other) || other.startsWith(one)
