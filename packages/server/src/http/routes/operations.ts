/** The endpoint that applies operations. */

import type { RoutedApp } from '@joinery/http'
import * as z from 'zod'
import { entityTag, preconditionOf } from '../../entity-tag.ts'
import { nestedOperations } from '../schemas/operations.ts'
import { ids, opsBody, snapshot } from '../schemas/requests.ts'
import type { DocumentRoutes } from './document-routes.ts'

/** Adds the recursive schemas, which the description of the route only refers to. */
export function describeOperations(app: RoutedApp): void {
  // The registry needs a method that a schema has only if it was created after the registry's module was loaded.
  for (const [name, schema] of Object.entries(nestedOperations)) app.openAPIRegistry?.register(name, schema.clone())
}

export function addOperationRoute(to: DocumentRoutes): void {
  to.add({
    method: 'post',
    handlesRetries: true,
    path: '/v1/docs/{docID}/ops',
    operationId: 'applyOperations',
    summary: 'Apply operations and fetch changes from other nodes',
    description:
      'Operations are stored atomically. Creates the document if it does not exist and `since` is 0 or absent.',
    query: z.strictObject({ snapshot, ids }),
    body: opsBody(to.limits),
    answers: { 200: { description: 'Stored durably.', schema: 'opsAnswer' } },
    refusals: [
      'DOCUMENT_ENCRYPTED',
      'TYPE_UNKNOWN',
      'OP_INVALID',
      'POSITION_INVALID',
      'VALUE_INVALID',
      'CLOCK_SKEW',
      'GONE',
      'TYPE_MISMATCH',
      'VALUE_UNREACHABLE',
      'PRECONDITION_FAILED',
      'CONDITION_FAILED',
      'STORE_MISMATCH',
      'INCARNATION_MISMATCH',
      'SINCE_COMPACTED',
      'SINCE_UNKNOWN',
      'CONTENT_PURGED',
      'IDEMPOTENCY_STALE',
      'IDEMPOTENCY_MISMATCH',
      'LIMIT_EXCEEDED',
      'TOO_MANY_OPS',
    ],
    async handle({ caller, document, query, body, idempotency, conditions, accepted }, service) {
      const { since: version = 0, storeId, incarnation, ...request } = body
      const answer = await service.ops(caller, document, {
        ...request,
        ...accepted.queue,
        since: { version, storeId, incarnation },
        withoutSnapshot: query.snapshot === false,
        withIds: query.ids,
        changesFrom: query.snapshot === false ? undefined : accepted.changesFrom,
        idempotency,
        precondition: preconditionOf(conditions),
      })
      return { status: 200, body: answer, headers: { ETag: entityTag(answer) } }
    },
  })
}
