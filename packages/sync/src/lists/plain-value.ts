/** Converts a field to the value shown in document lists. Servers and clients must agree on the result. */
import type { Container } from '@joinery/core'
import { isUnwritten, truncate } from '@joinery/core/internal'
import { listLimits } from './limits.ts'
import type { PlainValue } from './list-query.ts'

/** Returns `null` for an unset field or a value that is not a string, number or boolean. Truncates long text. */
export function plainValueOf(field: Container | undefined): PlainValue {
  if (field === undefined || isUnwritten(field)) return null
  const { shownUnitsMax } = listLimits
  // Read only the start of a collaborative text, since the rest would be truncated anyway.
  const value: unknown = isSliceable(field) ? field.slice(0, shownUnitsMax) : field.toJSON()
  if (typeof value === 'string') return truncate(value, shownUnitsMax)
  return typeof value === 'number' || typeof value === 'boolean' ? value : null
}

function isSliceable(field: object): field is { slice(from: number, to: number): unknown } {
  return 'slice' in field
}
