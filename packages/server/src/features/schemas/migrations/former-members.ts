import type { SchemaDescription } from '@joinery/core/json-schema'

/** Release 0.4 stored two more members with a schema. A description that has them cannot be sent back. */
export function withoutFormerMembers(stored: SchemaDescription & { format?: 2; enforce?: boolean }): SchemaDescription {
  const { format: _format, enforce: _enforce, ...rest } = stored
  return rest
}
