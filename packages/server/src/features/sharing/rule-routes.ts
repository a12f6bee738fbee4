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
  addEndpoint(to, {
    method: 'get',
    path: RULES,
    operationId: 'listRules',
    query: noQuery,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: { rules: await access.rules(caller) } }),
  })
  addEndpoint(to, {
    method: 'put',
    path: RULES,
    operationId: 'putRule',
    query: noQuery,
    body: rule(limits),
    refusals: ['LIMIT_EXCEEDED'],
    async handle({ caller, body }) {
      await access.setRule(caller, body)
      return { status: 200, body: { rules: await access.rules(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'delete',
    path: RULES,
    operationId: 'deleteRule',
    query: z.strictObject({ documents: pattern(limits), who }),
    refusals: [],
    async handle({ caller, query }) {
      await access.removeRule(caller, query)
      return { status: 200, body: { rules: await access.rules(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'get',
    path: '/v1/access/closed',
    operationId: 'listClosedDocuments',
    query: z.strictObject({ documents: pattern(limits).optional(), cursor: z.string().optional() }),
    refusals: [],
    handle: async ({ caller, query }) => ({ status: 200, body: await pageOf(() => access.closed(caller, query)) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: '/v1/access/explain',
    operationId: 'explainAccess',
    query: z.strictObject({
      who: who.optional(),
      groups: z.string().max(1024).optional().meta({ description: 'Groups of that person, separated by commas.' }),
      anyGroup: z.literal('true').optional().meta({ description: 'Assumes that the person is in every group.' }),
      document: z.string().min(1).max(limits.documentIdBytesMax),
      action: z.enum(['read', 'write', 'grant', 'delete', 'recover']),
      field: z.string().optional().meta({ description: 'For a write, the root field to check.' }),
    }),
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
