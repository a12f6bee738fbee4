/** Endpoints for a tenant's limits. */

import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import { limitSettings } from './schemas.ts'
import type { TenantQuotas } from './types.ts'

export function addLimitsRoutes(to: Endpoints, quotas: TenantQuotas): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/limits',
    operationId: 'getLimits',
    query: noQuery,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: await quotas.show(caller) }),
  })
  addEndpoint(to, {
    method: 'put',
    path: '/v1/limits',
    operationId: 'putLimits',
    isForOperators: true,
    query: noQuery,
    body: limitSettings,
    refusals: [],
    handle: async ({ caller, body }) => ({ status: 200, body: await quotas.set(caller.tenant, body) }),
  })
}
