/** An edit is the smallest part of a request: a step of a JSON Patch, a member of a merge patch, or another operation. */
import { isArray, isObject, type JsonObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { innermost } from './whole-values.ts'

/** Each edit has the form of an operation. */
export function editsOf(op: Operation): Operation[] {
  const { type, value, patch } = innermost(op)
  if (type === 'patch' && isArray(patch) && patch.length > 1)
    return patch.map((step) => withMembers(op, { patch: [step] }))
  const members = type === 'merge' && isObject(value) ? Object.entries(value) : []
  return members.length > 1 ? members.map(([key, member]) => withMembers(op, { value: { [key]: member } })) : [op]
}

/** The operation that has some of the edits of another. */
export function joined(op: Operation, edits: readonly Operation[]): Operation {
  if (edits.length === 1) return edits[0] as Operation
  const inner = edits.map(innermost)
  if (innermost(op).type === 'patch') return withMembers(op, { patch: inner.flatMap(({ patch }) => patch ?? []) })
  return withMembers(op, {
    value: Object.fromEntries(inner.flatMap(({ value }) => Object.entries(value as JsonObject))),
  })
}

/** Undefined unless the edit is a step of a JSON Patch. */
export function stepOf(edit: Operation): JsonObject | undefined {
  const { type, patch } = innermost(edit)
  return type === 'patch' && isArray(patch) && isObject(patch[0]) ? patch[0] : undefined
}

export function withMembers(op: Operation, members: Operation): Operation {
  return op.type === 'update' && isObject(op.op) ? { ...op, op: withMembers(op.op, members) } : { ...op, ...members }
}
