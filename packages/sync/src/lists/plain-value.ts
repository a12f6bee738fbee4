/** What lists show of a field. Servers and clients have to agree on it. */
import type { Container } from '@joinery/core'
import { isUnwritten, truncate } from '@joinery/core/internal'
import { listLimits } from './limits.ts'
import type { PlainValue } from './list-query.ts'

/** `null` for a field that holds nothing yet, and for values that are no text, number or boolean. Long text is cut. */
export function plainValueOf(field: Container | undefined): PlainValue {
  if (field === undefined || isUnwritten(field)) return null
  const { shownUnitsMax } = listLimits
  // A collaborative text need not be read as a whole.
  const value: unknown = isSliceable(field) ? field.slice(0, shownUnitsMax) : field.toJSON()
  if (typeof value === 'string') return truncate(value, shownUnitsMax)
  return typeof value === 'number' || typeof value === 'boolean' ? value : null
}

function isSliceable(field: object): field is { slice(from: number, to: number): unknown } {
  return 'slice' in field
}
