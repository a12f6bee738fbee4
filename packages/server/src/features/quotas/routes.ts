/** Endpoints for a tenant's limits. */

import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import { limitSettings, quotaAnswer } from './schemas.ts'
import type { TenantQuotas } from './types.ts'

export function addLimitsRoutes(to: Endpoints, quotas: TenantQuotas): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/limits',
    operationId: 'getLimits',
    summary: 'Show the limits and usage of the tenant',
    description: 'For owners of all documents.',
    query: noQuery,
    answers: { 200: { description: 'The limits and current usage.', schema: quotaAnswer } },
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: await quotas.show(caller) }),
  })
  addEndpoint(to, {
    method: 'put',
    path: '/v1/limits',
    operationId: 'putLimits',
    summary: 'Set the limits of a tenant',
    description:
      'For operators, with the tenant in `X-Tenant-ID`. Omitted limits are unchanged. Takes effect immediately on all servers that share the store.',
    isForOperators: true,
    query: noQuery,
    body: limitSettings,
    answers: { 200: { description: 'The limits and current usage.', schema: quotaAnswer } },
    refusals: [],
    async handle({ caller, body, once }) {
      const changed = await once(() => quotas.set(caller.tenant, body))
      // On a retry, read the limits with an empty `set`. `show` would call the policy, which is unaware of operators.
      return { status: 200, body: changed ?? (await quotas.set(caller.tenant, {})) }
    },
  })
}
