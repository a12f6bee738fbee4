/** An edit is the smallest part of a request: a JSON Patch step, a merge patch member, or any other operation. */
import { isArray, isObject, type JsonObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { innermost } from './whole-values.ts'

/** Splits an operation into edits, each of which is itself an operation. */
export function editsOf(op: Operation): Operation[] {
  const { type, value, patch } = innermost(op)
  if (type === 'patch' && isArray(patch) && patch.length > 1)
    return patch.map((step) => withMembers(op, { patch: [step] }))
  const members = type === 'merge' && isObject(value) ? Object.entries(value) : []
  return members.length > 1 ? members.map(([key, member]) => withMembers(op, { value: { [key]: member } })) : [op]
}

/** Returns the length of `editsOf(op)` without creating the edits. */
export function countEdits(op: Operation): number {
  const { type, value, patch } = innermost(op)
  if (type === 'patch' && isArray(patch)) return patch.length
  return type === 'merge' && isObject(value) ? Object.keys(value).length : 1
}

/** Recombines a subset of the edits of `op` into one operation. */
export function joined(op: Operation, edits: readonly Operation[]): Operation {
  if (edits.length === 1) return edits[0] as Operation
  const inner = edits.map(innermost)
  if (innermost(op).type === 'patch') return withMembers(op, { patch: inner.flatMap(({ patch }) => patch ?? []) })
  return withMembers(op, {
    value: Object.fromEntries(inner.flatMap(({ value }) => Object.entries(value as JsonObject))),
  })
}

/** Returns an edit's JSON Patch step, or undefined if the edit is not a patch. */
export function stepOf(edit: Operation): JsonObject | undefined {
  const { type, patch } = innermost(edit)
  return type === 'patch' && isArray(patch) && isObject(patch[0]) ? patch[0] : undefined
}

export function withMembers(op: Operation, members: Operation): Operation {
  return op.type === 'update' && isObject(op.op) ? { ...op, op: withMembers(op.op, members) } : { ...op, ...members }
}
