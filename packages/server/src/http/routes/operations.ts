/** Endpoints that apply operations and read the operation logs. */

import { firstOf } from '@joinery/http'
import * as z from 'zod'
import { entityTag, preconditionOf } from '../../entity-tag.ts'
import { ServerError } from '../../errors.ts'
import type { Caller, LogAnswer } from '../../types.ts'
import { addEndpoint, type Endpoints } from '../endpoint.ts'
import { nestedOperations } from '../schemas/operations.ts'
import { ids, opsBody, pageLimit, since, snapshot, wait } from '../schemas/requests.ts'

const OPERATIONS = '/v1/docs/{docID}/ops'

export function addOperationRoutes(to: Endpoints): void {
  for (const [name, schema] of Object.entries(nestedOperations)) to.app.openAPIRegistry?.register(name, schema)
  addApply(to)
  addLog(to)
  addTenantLog(to)
}

function addApply(to: Endpoints): void {
  const { service, limits } = to.options
  addEndpoint(to, {
    method: 'post',
    path: OPERATIONS,
    operationId: 'applyOperations',
    summary: 'Apply operations and fetch changes from other nodes',
    description:
      'Operations are stored atomically. Creates the document if it does not exist and `since` is 0 or absent.',
    query: z.strictObject({ snapshot, ids }),
    body: opsBody(limits),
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
      'IDEMPOTENCY_STALE',
      'IDEMPOTENCY_MISMATCH',
      'LIMIT_EXCEEDED',
      'TOO_MANY_OPS',
    ],
    async handle({ caller, document, query, body, idempotency, conditions, accepted }) {
      const { since: version = 0, storeId, incarnation, ...request } = body
      const answer = await service.ops(caller, document, {
        ...request,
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

function addLog(to: Endpoints): void {
  const { service, limits } = to.options
  addEndpoint(to, {
    method: 'get',
    path: OPERATIONS,
    operationId: 'readDocumentLog',
    summary: 'Read the operation log of a document',
    description:
      'Returns operations stored after version `since`, oldest first. With `wait`, long-polls if there are none yet.',
    query: z.strictObject({
      since,
      limit: pageLimit(limits),
      storeId: z.string().optional(),
      incarnation: z.string().optional(),
      wait: wait(limits),
    }),
    answers: { 200: { description: 'One page.', schema: 'logAnswer' } },
    refusals: ['NOT_FOUND', 'GONE', 'STORE_MISMATCH', 'INCARNATION_MISMATCH', 'SINCE_COMPACTED', 'SINCE_UNKNOWN'],
    async handle({ caller, document, query: { since: version, limit, storeId, incarnation, wait }, gone, visit }) {
      const since = { version, storeId, incarnation }
      const waitMs = Math.min(wait * 1000, limits.waitMsMax)
      if (wait === 0) return { status: 200, body: await service.log(caller, document, { since, limit }) }
      return {
        status: 200,
        body: await patiently(to, { caller, gone }, (signal) =>
          visit.aside(() => service.log(caller, document, { since, limit, waitMs, signal })),
        ),
      }
    },
  })
}

/** Runs a long poll that is aborted on shutdown, on disconnect, or when the caller's credential is revoked. */
async function patiently(
  { load, grants }: Endpoints,
  { caller, gone }: { readonly caller: Caller; readonly gone: AbortSignal },
  wait: (signal: AbortSignal) => Promise<LogAnswer>,
): Promise<LogAnswer> {
  const revoked = new AbortController()
  const release = grants.hold(caller, ({ message }) => revoked.abort(message))
  const first = firstOf([load.leaving, gone, revoked.signal])
  try {
    const answer = await wait(first.signal)
    if (revoked.signal.aborted) throw new ServerError('UNAUTHENTICATED', `${revoked.signal.reason}`)
    return answer
  } finally {
    first.release()
    release()
  }
}

function addTenantLog(to: Endpoints): void {
  const { service, limits } = to.options
  addEndpoint(to, {
    method: 'get',
    path: '/v1/ops',
    operationId: 'readTenantLog',
    summary: 'Read the operation log of the tenant',
    description:
      'Returns operations on all documents after position `since`, in order of arrival. Compacted history is omitted.',
    query: z.strictObject({ since, limit: pageLimit(limits), storeId: z.string().optional() }),
    answers: { 200: { description: 'One page.', schema: 'tenantLogAnswer' } },
    refusals: ['STORE_MISMATCH'],
    async handle({ caller, query: { since, limit, storeId } }) {
      const answer = await service.tenantLog(caller, { since, limit })
      if (storeId !== undefined && storeId !== answer.storeId) {
        throw new ServerError('STORE_MISMATCH', 'the log position belongs to another store: read again from 0', {
          extra: { storeId: answer.storeId },
        })
      }
      return { status: 200, body: answer }
    },
  })
}
