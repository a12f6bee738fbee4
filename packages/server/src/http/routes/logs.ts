/** Endpoints that read the operation logs. */

import { firstOf } from '@joinery/http'
import * as z from 'zod'
import { ServerError } from '../../errors.ts'
import type { Caller, LogAnswer } from '../../types.ts'
import { addEndpoint, type Endpoints } from '../endpoint.ts'
import { pageLimit, since, wait } from '../schemas/requests.ts'

export function addLogRoutes(to: Endpoints): void {
  addLog(to)
  addTenantLog(to)
}

function addLog(to: Endpoints): void {
  const { service, limits } = to.options
  addEndpoint(to, {
    method: 'get',
    path: '/v1/docs/{docID}/ops',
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
