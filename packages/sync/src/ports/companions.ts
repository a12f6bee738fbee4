/**
 * Companions are stored documents that belong to a main document, such as its named versions, and are copied with it.
 * Clients cannot access them, because their tenant name starts with a control character, which every API rejects.
 *
 * That tenant sorts first, so a live backup never contains a companion that is newer than its main document.
 */
import type { DocumentKey } from './store.ts'

const MARK = '\u0001'

/** Returns the internal tenant that stores auxiliary documents, such as named versions, for `tenant`. */
export const companionTenant = (tenant: string): string => MARK + tenant

export const isCompanionTenant = (tenant: string): boolean => tenant.startsWith(MARK)

/** Returns the id prefix unique to a document's companions. A companion's id is this prefix plus a number. */
export const companionPrefix = (id: string): string => `${JSON.stringify(id)}/`

/** Returns the key of the document that a companion belongs to. Other keys are returned unchanged. */
export function ownerOf(key: DocumentKey): DocumentKey {
  const quoted = isCompanionTenant(key.tenant) ? /^(".*")\/\d+$/s.exec(key.id)?.[1] : undefined
  return quoted === undefined ? key : { tenant: key.tenant.slice(MARK.length), id: JSON.parse(quoted) as string }
}
