import type { NewEntry } from '@joinery/sync'

const PAGE_BYTES = 2_097_152

export const entryBytes = ({ change, attributes }: NewEntry): number => change.length + attributes.length

/** Whether a server with a size guard ends a page of a tenant's log here, before the requested number of entries. */
export function isFullPage(entries: readonly NewEntry[]): boolean {
  return entries.reduce((sum, entry) => sum + entryBytes(entry), 0) >= PAGE_BYTES
}
