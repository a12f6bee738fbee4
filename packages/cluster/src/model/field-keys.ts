/**
 * Records are stored in one flat map, with a last-writer-wins register per field under the key `FIELD:ID`. Records thus
 * merge field by field and use far less memory than with a container each. A record exists as long as it has a field:
 * if one node updates a field while another removes the record, the record survives (`view/survivors.ts`).
 */

/** Separates the field name from the record id. Field names never contain it. */
const SEPARATOR = ':'
const METADATA = 'metadata.'
const TAG = 'tag.'

export function fieldKey(field: string, id: string): string {
  return field + SEPARATOR + id
}

export interface FieldOf {
  readonly field: string
  readonly id: string
}

export function parseFieldKey(key: string): FieldOf | undefined {
  const at = key.indexOf(SEPARATOR)
  return at <= 0 ? undefined : { field: key.slice(0, at), id: key.slice(at + 1) }
}

export const metadataField = (name: string): string => prefixed(METADATA, name)
export const metadataName = (field: string): string | undefined => unprefixed(METADATA, field)
export const tagField = (tag: string): string => prefixed(TAG, tag)
export const tagName = (field: string): string | undefined => unprefixed(TAG, field)

/** Returns the stored field name for a metadata key or tag, percent-encoding any separator in it. */
function prefixed(prefix: string, name: string): string {
  return prefix + name.replaceAll(/[%:]/g, encodeURIComponent)
}

/** The inverse of `prefixed`. Returns undefined for fields without the prefix. */
function unprefixed(prefix: string, field: string): string | undefined {
  if (!field.startsWith(prefix)) return undefined
  return field.slice(prefix.length).replaceAll(/%(25|3A)/g, decodeURIComponent)
}
