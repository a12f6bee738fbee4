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

export function grantIn({ grants, ...state }: GrantsAnswer, who: string): GrantAnswer {
  return { ...state, who, role: grants.find((grant) => grant.who === who)?.role ?? 'none' }
}

export function addAccessRoutes(to: Endpoints, access: DocumentAccess): void {
  addEndpoint(to, {
    method: 'get',
    path: ACCESS,
    operationId: 'listGrants',
    summary: 'List the roles that a document grants',
    description: 'Tenant rules and the roles of keys and tokens may give additional access.',
    query: noQuery,
    answers: { 200: { description: 'The grants of the document.', schema: 'grantsAnswer' } },
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document }) => ({ status: 200, body: await access.list(caller, document) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: GRANT,
    operationId: 'getGrant',
    summary: 'Read the role that a document grants somebody',
    description: 'Returns `none` if the document grants them no role.',
    query: noQuery,
    answers: { 200: { description: 'The role.', schema: 'grantAnswer' } },
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, who }) => ({
      status: 200,
      body: grantIn(await access.list(caller, document), who),
    }),
  })
  addEndpoint(to, {
    method: 'put',
    path: GRANT,
    operationId: 'putGrant',
    summary: 'Grant somebody a role',
    description:
      'For owners. Replaces any role that the document granted them before. The grant is ordered with the changes to the document: after the response, only changes that the new role allows are accepted.',
    query: noQuery,
    body: z.strictObject({ role: z.enum(granted) }).meta(component('GrantRequest', { example: { role: 'writer' } })),
    answers: { 200: { description: 'Granted; the version is that of the grant.', schema: 'grantAnswer' } },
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
    path: GRANT,
    operationId: 'deleteGrant',
    summary: 'Revoke a role',
    description:
      'For owners, and for callers giving up their own role. After the response, changes that require the role are refused.',
    query: noQuery,
    answers: { 200: { description: 'Revoked; the version is that of this change.', schema: 'grantAnswer' } },
    refusals: ['NOT_FOUND', 'GONE', 'PRECONDITION_FAILED', 'IDEMPOTENCY_STALE', 'IDEMPOTENCY_MISMATCH'],
    handle: async ({ caller, document, who, idempotency }) => ({
      status: 200,
      body: await access.set(caller, document, { who, role: 'none', idempotency }),
    }),
  })
}
