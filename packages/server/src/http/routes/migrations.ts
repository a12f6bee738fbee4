/** The endpoint through which clients migrate documents. */

import { limits } from '@joinery/core'
import * as z from 'zod'
import { migrateDocument, submitChanges } from '../../api/migrate.ts'
import { addEndpoint, type Endpoints } from '../endpoint.ts'
import { noQuery } from '../schemas/requests.ts'

const migration = z.strictObject({
  change: z
    .base64()
    .meta({ format: 'byte', description: 'The base64-encoded result of `migration.change(snapshot)` in core.' }),
  level: z.int().positive().optional().meta({
    description:
      'If given, `change` is a bundle of edits that the client has converted for this many migrations, or an owner’s snapshot that also brings back lost changes.',
  }),
})

/** Large enough for the largest change in base64, plus the surrounding JSON. */
const bodyBytesMax = Math.ceil(limits.changeBytesMax / 3) * 4 + 1_024

const answer = z.object({
  accepted: z
    .boolean()
    .meta({ description: 'False if the document already had another migration of this name, or started with it.' }),
  storeId: z.string(),
})

export function addMigrationRoute(to: Endpoints): void {
  addEndpoint(to, {
    method: 'post',
    path: '/v1/docs/{docID}/migrations',
    operationId: 'migrateDocument',
    summary: 'Migrate a document to a new schema, once',
    description: 'Clients do this automatically. They also send their seed here if the document has none.',
    query: noQuery,
    body: migration,
    bodyBytesMax,
    answers: { 200: { description: 'The document is migrated.', schema: answer } },
    refusals: ['NOT_FOUND', 'GONE', 'TYPE_MISMATCH', 'PRECONDITION_FAILED', 'LIMIT_EXCEEDED'],
    async handle({ caller, document, body: { change, level } }) {
      const [{ live }, payload] = [to.options.service, Buffer.from(change, 'base64')]
      const accepted = await (level === undefined
        ? migrateDocument(live, caller, document, payload)
        : submitChanges(live, caller, document, { payload, level }))
      return { status: 200, body: { accepted, storeId: to.options.service.storeId } }
    },
  })
}
