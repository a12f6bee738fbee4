/** Validates entries before they are written. */
import { type JsonValue, normalizeJson } from '@joinery/core'
import { isDotSegment, isUsableText } from '@joinery/http'
import { CatalogError } from '../errors.ts'
import type { CatalogLimits } from '../limits.ts'
import type { EntryKey } from './kinds.ts'

/** The limits on the size of one entry. */
type ModelLimits = Pick<CatalogLimits, 'idBytesMax' | 'fieldNameBytesMax' | 'fieldsMax' | 'metadataBytesMax'>

/** The fields of a catalog entry, by name. */
export type Metadata = Readonly<Record<string, JsonValue>>

/** Throws `ID_INVALID`. */
export function checkId(id: string, { idBytesMax }: Pick<ModelLimits, 'idBytesMax'>): void {
  if (!isUsableText(id, idBytesMax)) {
    throw new CatalogError('ID_INVALID', `an id must be 1 to ${idBytesMax} bytes with no control characters`)
  }
  if (isDotSegment(id)) throw new CatalogError('ID_INVALID', `"${id}" is not a valid id: it is reserved in URL paths`)
}

/** Validates metadata and returns it in normalized form. Throws `CATALOG_METADATA_INVALID`. */
export function checkMetadata(given: unknown, limits: ModelLimits): Metadata {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) refuse('metadata must be a JSON object')
  const entries = Object.entries(given as object)
  if (entries.length > limits.fieldsMax) refuse(`metadata can have at most ${limits.fieldsMax} fields per request`)
  for (const [name] of entries) checkField(name, limits)
  const metadata = Object.fromEntries(entries.map(([name, value]) => [name, normal(name, value)]))
  const bytes = Buffer.byteLength(JSON.stringify(metadata))
  if (bytes > limits.metadataBytesMax) refuse(`metadata must be at most ${limits.metadataBytesMax} bytes, got ${bytes}`)
  return metadata
}

/** Throws `CATALOG_METADATA_INVALID`. */
export function checkField(name: string, { fieldNameBytesMax }: Pick<ModelLimits, 'fieldNameBytesMax'>): void {
  if (!isUsableText(name, fieldNameBytesMax)) {
    refuse(`a field name must be 1 to ${fieldNameBytesMax} bytes with no control characters`)
  }
}

function normal(name: string, value: unknown): JsonValue {
  try {
    return normalizeJson(value as JsonValue)
  } catch (cause) {
    const detail = `the value of ${JSON.stringify(name)} is not valid JSON: ${(cause as Error).message}`
    throw new CatalogError('CATALOG_METADATA_INVALID', detail, { cause })
  }
}

/** Returns `found`, or throws `CATALOG_NOT_FOUND` if it is undefined. */
export function requireEntry<T>(entry: EntryKey, found: T | undefined): T {
  if (found !== undefined) return found
  throw new CatalogError('CATALOG_NOT_FOUND', absenceOf(entry))
}

export function absenceOf({ kind, id }: EntryKey): string {
  return `entry ${JSON.stringify(id)} was not found in the ${kind} on this node`
}

function refuse(detail: string): never {
  throw new CatalogError('CATALOG_METADATA_INVALID', detail)
}
