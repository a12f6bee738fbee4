import type { Client } from '@joinery/client'
import { allTypes, type FieldSpecs, type Schema } from '@joinery/core'

/** Sends offline edits of earlier visits, even for documents that are not opened again. */
export async function sendUnsent<S extends FieldSpecs>(
  client: Client,
  schema: Schema<S>,
  hasSchema: (document: string) => boolean,
): Promise<void> {
  for (const id of await client.unsent()) {
    if (hasSchema(id)) void client.open(id, schema, { types: allTypes }).close()
  }
}
