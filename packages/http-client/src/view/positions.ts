/** What the meaning of an operation depends on, inside a `doc` or `ormap`. */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { type Path, pathsOf, targetOf } from './touches.ts'

export const LIST_OPERATIONS: readonly unknown[] = ['insert', 'create', 'delete', 'move']

export const isIndex = (step: JsonValue): boolean => /^\d+$/.test(String(step))

export function hasIndex(outer: Operation): boolean {
  const { op, path } = targetOf(outer)
  return op.index !== undefined || (isArray(outer.path) && path.slice(0, outer.path.length).some(Number.isInteger))
}

export function childOf(parent: JsonValue | undefined, step: JsonValue | undefined): JsonValue | undefined {
  if (isArray(parent)) return parent[Number(step)]
  return isObject(parent) && Object.hasOwn(parent, String(step)) ? parent[String(step)] : undefined
}

export function pointersOf({ patch }: Operation): string[][] {
  const pointers = isArray(patch) ? patch.flatMap((step) => (isObject(step) ? [step.path, step.from] : [])) : []
  const decode = (token: string): string => token.replaceAll('~1', '/').replaceAll('~0', '~')
  return pointers.flatMap((pointer) => (typeof pointer === 'string' ? [pointer.split('/').slice(1).map(decode)] : []))
}

/** Like `pathsOf`, but looks into patches. A step within a list counts for the whole list. */
export function scopesOf(outer: Operation): Path[] {
  const { op, path } = targetOf(outer)
  if (op.type === 'merge' && isObject(op.value)) return Object.keys(op.value).map((key) => [...path, key])
  if (op.type !== 'patch') return pathsOf(outer)
  return pointersOf(op).map((steps) => [...path, ...before(steps, (step) => step === '-' || isIndex(step))])
}

/**
 * Returns the parts of the document in which an operation counts positions, or with which a whole value is compared. If
 * others change one of them, only the server can tell the result.
 */
export function premisesOf(outer: Operation): Path[] {
  const { op } = targetOf(outer)
  const isWholeValue = typeof (op.values ?? op.value ?? op.patch) === 'object'
  if (!isWholeValue && !hasIndex(outer) && !LIST_OPERATIONS.includes(op.type)) return []
  return scopesOf(outer).map((path) => before(path, Number.isInteger))
}

function before(path: Path, isEnd: (step: JsonValue) => boolean): Path {
  const end = path.findIndex(isEnd)
  return end < 0 ? path : path.slice(0, end)
}
