import type { SchemaDescription } from '@joinery/core/json-schema'

/** Release 0.4 stored the format of new documents with a schema. A description with that member cannot be sent back. */
export function withoutDocumentFormat({ format: _, ...rest }: SchemaDescription & { format?: 2 }): SchemaDescription {
  return rest
}
