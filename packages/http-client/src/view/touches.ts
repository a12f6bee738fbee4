/**
 * Describes the part of a document that an operation modifies, as a comparable string. A request queued before an
 * earlier one was acknowledged has an outdated `since`. If the two overlap, the later one must use the newer version,
 * or a removal would miss an element that the same client had just added. Over-approximating is safe.
 */
import type { JsonValue } from '@joinery/core'
import type { DocumentType, Operation } from '@joinery/sync'

/** The wildcard that overlaps with every part of a document. */
export const EVERYTHING = '*'

export function touchOf(type: DocumentType, op: Operation): string {
  if (type === 'doc') {
    const path: readonly JsonValue[] = Array.isArray(op.path) ? op.path : []
    const below = op.key ?? op.elem
    return JSON.stringify([...path, ...(below === undefined ? [] : [below])].slice(0, 2))
  }
  if (op.key !== undefined) return JSON.stringify(['key', op.key])
  return op.elem === undefined ? 'value' : JSON.stringify(['elem', op.elem])
}

export function overlaps(touched: readonly string[], others: Iterable<string>): boolean {
  const all = new Set(touched)
  if (all.has(EVERYTHING)) return true
  for (const other of others) if (other === EVERYTHING || all.has(other)) return true
  return false
}
