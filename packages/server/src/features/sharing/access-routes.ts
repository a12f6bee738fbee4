/** Endpoints for a document's grants. */
import { component } from '@joinery/http'
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import type { DocumentAccess, GrantAnswer, GrantsAnswer } from './types.ts'

const ACCESS = '/v1/docs/{docID}/access'
const GRANT = `${ACCESS}/{who}`

const [, ...granted] = roles

function grantIn({ grants, ...state }: GrantsAnswer, who: string): GrantAnswer {
  return { ...state, who, role: grants.find((grant) => grant.who === who)?.role ?? 'none' }
}

export function addAccessRoutes(to: Endpoints, access: DocumentAccess): void {
  addEndpoint(to, {
    method: 'get',
    path: ACCESS,
    operationId: 'listGrants',
    query: noQuery,
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document }) => ({ status: 200, body: await access.list(caller, document) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: GRANT,
    operationId: 'getGrant',
    query: noQuery,
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, who }) => ({
      status: 200,
      body: grantIn(await access.list(caller, document), who),
    }),
  })
  addEndpoint(to, {
    method: 'put',
    handlesRetries: true,
    path: GRANT,
    operationId: 'putGrant',
    query: noQuery,
    body: z.strictObject({ role: z.enum(granted) }).meta(component('GrantRequest', { example: { role: 'writer' } })),
    refusals: [
      'NOT_FOUND',
      'GONE',
      'PRECONDITION_FAILED',
      'LIMIT_EXCEEDED',
      'IDEMPOTENCY_STALE',
      'IDEMPOTENCY_MISMATCH',
    ],
    handle: async ({ caller, document, who, body, idempotency }) => ({
      status: 200,
      body: await access.set(caller, document, { who, role: body.role, idempotency }),
    }),
  })
  addEndpoint(to, {
    method: 'delete',
    handlesRetries: true,
    path: GRANT,
    operationId: 'deleteGrant',
    query: noQuery,
    refusals: ['NOT_FOUND', 'GONE', 'PRECONDITION_FAILED', 'IDEMPOTENCY_STALE', 'IDEMPOTENCY_MISMATCH'],
    handle: async ({ caller, document, who, idempotency }) => ({
      status: 200,
      body: await access.set(caller, document, { who, role: 'none', idempotency }),
    }),
  })
}
