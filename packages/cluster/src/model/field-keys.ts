/**
 * Records are stored in one flat map, with a last-writer-wins register per field under the key `FIELD:ID`. Records thus
 * merge field by field and use far less memory than with a container each. A record exists as long as it has a field:
 * if one node updates a field while another removes the record, the updated field survives.
 */

/** Separates the field name from the record id. Field names never contain it. */
const SEPARATOR = ':'
const METADATA = 'metadata.'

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

/** Returns the stored field name for a metadata key, percent-encoding any separator in it. */
export function metadataField(name: string): string {
  return METADATA + name.replaceAll(/[%:]/g, encodeURIComponent)
}

/** The inverse of `metadataField`. Returns undefined for non-metadata fields. */
export function metadataName(field: string): string | undefined {
  if (!field.startsWith(METADATA)) return undefined
  return field.slice(METADATA.length).replaceAll(/%(25|3A)/g, decodeURIComponent)
}
