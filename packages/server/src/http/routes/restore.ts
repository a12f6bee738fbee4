/** The endpoint that restores an earlier version of a document. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { entityTag, preconditionOf } from '../../entity-tag.ts'
import { addEndpoint, type Endpoints } from '../endpoint.ts'
import { message, noQuery } from '../schemas/requests.ts'

export function addRestoreRoute(to: Endpoints): void {
  const { service } = to.options
  addEndpoint(to, {
    method: 'post',
    handlesRetries: true,
    path: '/v1/docs/{docID}/restore',
    operationId: 'restoreVersion',
    summary: 'Restore an earlier version of a document',
    description: 'Writes the difference from that version as a new version. Every value regains its earlier type.',
    query: noQuery,
    body: z
      .strictObject({ version: z.number().int().min(1).max(Number.MAX_SAFE_INTEGER), message })
      .meta(component('RestoreRequest', { example: { version: 1 } })),
    answers: { 200: { description: 'Stored durably.', schema: 'documentValue' } },
    refusals: [
      'DOCUMENT_ENCRYPTED',
      'NOT_FOUND',
      'GONE',
      'VERSION_UNKNOWN',
      'VERSION_GONE',
      'PRECONDITION_FAILED',
      'CONDITION_FAILED',
      'LIMIT_EXCEEDED',
      'IDEMPOTENCY_STALE',
      'IDEMPOTENCY_MISMATCH',
    ],
    async handle({ caller, document, body, idempotency, conditions }) {
      const { type } = await service.get(caller, document)
      const { id, version, incarnation, storeId, snapshot } = await service.ops(caller, document, {
        type,
        ops: [{ type: 'revert', version: body.version }],
        message: body.message,
        since: { version: 0 },
        idempotency,
        precondition: preconditionOf(conditions),
      })
      const answer = { id, type, version, incarnation, storeId, value: snapshot ?? null }
      return { status: 200, body: answer, headers: { ETag: entityTag(answer) } }
    },
  })
}
