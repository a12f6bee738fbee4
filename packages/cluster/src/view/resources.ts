import type { JsonValue } from '@joinery/core'
import { metadataName } from '../model/field-keys.ts'
import type { Resource } from '../model/types.ts'
import type { Records, Row } from './records.ts'

export function isResourceField(field: string): boolean {
  return metadataName(field) !== undefined
}

/** Returns the user-defined fields of a record. */
export function metadataOf(row: Row): Record<string, JsonValue> {
  const fields = Object.entries(row).map(([field, value]) => [metadataName(field), value] as const)
  return Object.fromEntries(fields.filter(([name]) => name !== undefined))
}

export function resourceOf(resources: Records, id: string): Resource | undefined {
  const row = resources.get(id)
  return row && { id, fields: metadataOf(row) }
}
