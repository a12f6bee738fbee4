/**
 * Describes the parts of a document that an operation modifies. A request queued before an earlier one was acknowledged
 * has an outdated `since`. If the two overlap, the later one must use the newer version, or a removal would miss an
 * element that the same client had just added. Otherwise it must not, because edits by others would count as seen.
 */
import type { JsonValue } from '@joinery/core'
import { isArray, isObject } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'

export type Path = readonly JsonValue[]

/** The wildcard that overlaps with every part of a document. */
export const EVERYTHING = '*'
const VALUE = 'value'

/** Returns the innermost operation, and the path to the container, key or element that it names. */
export function targetOf(op: Operation, above: Path = []): { op: Operation; path: Path } {
  const below = op.key ?? op.elem
  const path = [...above, ...(isArray(op.path) ? op.path : []), ...(below === undefined ? [] : [below])]
  return isObject(op.op) ? targetOf(op.op, path) : { op, path }
}

/** Like `targetOf`, with one path for each field that a record's `set` writes. */
export function pathsOf(outer: Operation): Path[] {
  const { op, path } = targetOf(outer)
  return op.type === 'set' && isObject(op.values) ? Object.keys(op.values).map((name) => [...path, name]) : [path]
}

/** Returns the paths in the form that queues store. */
export function touchesOf(type: DocumentType, op: Operation): string[] {
  if (type === 'doc') return pathsOf(op).map((path) => JSON.stringify(path))
  if (op.key !== undefined) return pathsOf(op).map((path) => JSON.stringify(['key', ...path]))
  return [op.elem === undefined ? VALUE : JSON.stringify(['elem', op.elem])]
}

/** Whether two paths are equal, or one contains the other within an entry of a root collection. */
export function overlaps(touched: readonly string[], others: readonly string[]): boolean {
  const contains = (outer: string, inner: string): boolean =>
    inner[outer.length - 1] === ',' && inner.startsWith(outer.slice(0, -1)) && outer.includes(',')
  const meet = (a: string, b: string): boolean => a === b || contains(a, b) || contains(b, a)
  return touched.some((one) => one === EVERYTHING || others.some((other) => meet(one, other)))
}
