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
    async handle({ caller, body, once }) {
      const changed = await once(() => quotas.set(caller.tenant, body))
      // On a retry, read the limits with an empty `set`. `show` would call the policy, which is unaware of operators.
      return { status: 200, body: changed ?? (await quotas.set(caller.tenant, {})) }
    },
  })
}
