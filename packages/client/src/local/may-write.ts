import type { AccessState } from '@joinery/sync'
import { includesRole } from '@joinery/sync/internal/device'

/** Returns whether `field` is writable or, if `field` is omitted, whether any field is. */
export function mayWrite({ role, fields }: Pick<AccessState, 'role' | 'fields'>, field?: string): boolean {
  const isWriter = includesRole(role, 'writer')
  if (field === undefined) return isWriter || fields.some((each) => each.mayWrite)
  return fields.find(({ name }) => name === field)?.mayWrite ?? isWriter
}
