/** The rows of documents that this device has saved while no list of their collection was there to notice. */
import type { Schema } from '@joinery/core'
import type { ListQuery } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import { loadReplica } from '../local/load.ts'
import { documentOf, recordPrefix } from '../local/record-listing.ts'
import { readRecord } from '../local/records.ts'
import type { OpenStorage } from '../local/storage-provider.ts'
import { loadCopy } from './fetched-rows.ts'
import { type Shown, shownDocument } from './shown-fields.ts'

export interface EditedRowsOptions {
  readonly context: ClientContext
  readonly prefix: string
  readonly schema: Schema
  readonly fields: ListQuery['fields']
}

/** @param isNew whether an edit that the server stored at a time is missing from the cached rows. */
export async function* editedRows(
  storage: OpenStorage,
  { context, prefix, schema, fields }: EditedRowsOptions,
  isNew: (id: string, storedAtMs: number) => boolean,
): AsyncGenerator<readonly [id: string, row: Shown, storedAtMs: number]> {
  const records = await storage.store.values(recordPrefix(context.scope) + JSON.stringify(prefix).slice(0, -1))
  for (const { name, value } of records) {
    const [id, { storedAtMs }] = [documentOf(name), readRecord(value)]
    if (storedAtMs === undefined || !isNew(id, storedAtMs)) continue
    const { parts, pending } = await loadReplica(storage, { id, context })
    // `OwnRows` shows the documents with unsent edits.
    if (pending.length > 0 || parts.length === 0) continue
    const doc = loadCopy(context, schema, parts)
    // The copy of an encrypted document has none of the schema's fields.
    if (Object.keys(schema.fields).every((field) => doc.find([field]) === undefined)) continue
    yield [id, shownDocument(fields, (field) => doc.find([field])), storedAtMs]
  }
}
