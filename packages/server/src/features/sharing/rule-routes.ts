/** Endpoints for a tenant's access rules. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageOf } from '../../http/page-of.ts'
import { noQuery, pattern } from '../../http/schemas/requests.ts'
import { rule, who } from './rule-schemas.ts'
import type { TenantAccess } from './types.ts'

const RULES = '/v1/access/rules'

export function addRuleRoutes(to: Endpoints, access: TenantAccess): void {
  const { limits } = to.options
  const answers = { 200: { description: 'The current rules.', schema: 'ruleList' } } as const
  addEndpoint(to, {
    method: 'get',
    path: RULES,
    operationId: 'listRules',
    summary: 'List the rules of the tenant',
    description: 'For owners of all documents.',
    query: noQuery,
    answers,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: { rules: await access.rules(caller) } }),
  })
  addEndpoint(to, {
    method: 'put',
    path: RULES,
    operationId: 'putRule',
    summary: 'Add a rule, or replace the one for the same documents and people',
    description:
      'Once a tenant has a rule, access is denied unless a rule, a grant or the role of a key or token allows it. After the response, requests that the rules forbid are refused.',
    query: noQuery,
    body: rule(limits),
    answers,
    refusals: ['LIMIT_EXCEEDED'],
    async handle({ caller, body, once }) {
      await once(() => access.setRule(caller, body))
      return { status: 200, body: { rules: await access.rules(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'delete',
    path: RULES,
    operationId: 'deleteRule',
    summary: 'Remove a rule',
    description: 'After the last rule is removed, only grants and the roles of keys and tokens give access.',
    query: z.strictObject({ documents: pattern(limits), who }),
    answers,
    refusals: [],
    async handle({ caller, query, once }) {
      await once(() => access.removeRule(caller, query))
      return { status: 200, body: { rules: await access.rules(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'get',
    path: '/v1/access/closed',
    operationId: 'listClosedDocuments',
    summary: 'List the documents that were closed when a device recovered them after a restore',
    description: 'For owners of all documents. Follow `cursor` to the end, even after an empty page.',
    query: z.strictObject({ documents: pattern(limits).optional(), cursor: z.string().optional() }),
    answers: { 200: { description: 'The documents with their remaining and suspended roles.', schema: 'closedList' } },
    refusals: [],
    handle: async ({ caller, query }) => ({ status: 200, body: await pageOf(() => access.closed(caller, query)) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: '/v1/access/explain',
    operationId: 'explainAccess',
    summary: 'Explain whether an action is allowed, and why',
    description:
      '`who` defaults to the caller. Owners may ask about others; the roles of their keys and tokens are ignored.',
    query: z.strictObject({
      who: who.optional(),
      groups: z.string().max(1024).optional().meta({ description: 'Groups of that person, separated by commas.' }),
      anyGroup: z.literal('true').optional().meta({ description: 'Assumes that the person is in every group.' }),
      document: z.string().min(1).max(limits.documentIdBytesMax),
      action: z.enum(['read', 'write', 'grant', 'delete', 'recover']),
      field: z.string().optional().meta({ description: 'For a write, the root field to check.' }),
    }),
    answers: { 200: { description: 'The answer.', schema: 'explanation' } },
    refusals: [],
    handle: async ({ caller, query: { groups, anyGroup, ...query } }) => ({
      status: 200,
      body: {
        ...(await access.explain(caller, { ...query, groups: groups?.split(','), anyGroup: anyGroup !== undefined })),
        storeId: to.options.service.storeId,
      },
    }),
  })
}
