/** User-facing messages for refused edits. */
import type { RefusedEdit } from '../local/types.ts'

const texts: Readonly<Record<string, string>> = {
  behind: 'Your change of * waits for an earlier one.',
  permission_denied: 'You may not change *.',
  unauthenticated: 'Sign in to save your change to *.',
  payload_too_large: 'Your change of * is too large.',
  schema_mismatch: 'This document does not take your change of *.',
  outdated: 'Reload the page to save your change to *.',
  unconverted: 'Your change to * was made before an update, and could not be converted.',
  clock_skew: 'Your change to * has the wrong time. Check the clock on this device.',
  missing_dependencies: 'Your change to * is waiting for changes from others.',
  incarnation_mismatch: 'Your change to * was made in an earlier version of this document, which was deleted.',
  purged: 'Your change of * was not saved. Somebody has permanently deleted what you edited.',
  deleted: 'Your change of * was not saved. This document was deleted.',
}

/**
 * Returns an English message that explains why an edit was refused, such as `You may not change “cards”.`
 * @param names display names for fields, such as `{ cards: 'the cards' }`.
 */
export function refusalText(
  { code, patches, value }: RefusedEdit,
  names: Readonly<Record<string, string>> = {},
): string {
  if (value !== undefined) return 'The server has another version of this document. Yours was kept on this device.'
  const fields = new Set(patches.map(({ path }) => `${path[0]}`))
  const called = [...fields].map((field) => (Object.hasOwn(names, field) ? names[field] : `“${field}”`))
  const last = called.pop() ?? 'this document'
  const what = called.length === 0 ? last : `${called.join(', ')} and ${last}`
  return (texts[code] ?? 'Your change of * was not saved.').replace('*', () => what)
}
