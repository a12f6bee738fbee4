import type { DocumentKey } from '@joinery/sync'

/** Returns a unique map key for a document. It is called several times per edit, so it avoids escaping. */
export function nameOf({ tenant, id }: DocumentKey): string {
  return prefixOf(tenant) + id
}

/** Describes a document for log messages. */
export function labelOf({ tenant, id }: DocumentKey): string {
  return `the document ${JSON.stringify(id)} of the tenant ${JSON.stringify(tenant)}`
}

/** Returns the prefix that identifies a tenant in the keys from `nameOf`. */
export function prefixOf(tenant: string): string {
  // The length prefix shows where the tenant name ends.
  return `${tenant.length} ${tenant}`
}

const LISTED_MAX = 10

/** Quotes the first few ids for a message, and counts the rest. */
export function listIds(ids: readonly string[]): string {
  const listed = ids.slice(0, LISTED_MAX).map((id) => JSON.stringify(id))
  return listed.join(', ') + (ids.length > LISTED_MAX ? ` and ${ids.length - LISTED_MAX} more` : '')
}
