/** Console routes that show and set a tenant's limits, and block tenants. */
import * as z from 'zod'
import { callerFor, tenantFor, type Viewer } from '../access/viewer.ts'
import { ServerError } from '../errors.ts'
import { limitSettings } from '../features/quotas/schemas.ts'
import type { TenantQuotas } from '../features/quotas/types.ts'
import { addConsoleEndpoint, type ConsoleEndpoints } from './endpoint.ts'
import type { ServerGroup } from './server-group.ts'

const query = z.strictObject({ tenant: z.string().optional() })

function requireOperator({ tenant }: Viewer): void {
  if (tenant === undefined) return
  throw new ServerError('PERMISSION_DENIED', 'only operators may set limits', {
    words: { title: 'Operator access is required', advice: 'Ask the server operator to change the limits.' },
  })
}

export function addLimitRoutes(
  to: ConsoleEndpoints,
  quotas: TenantQuotas,
  servers: Pick<ServerGroup, 'closeAll'>,
): void {
  addConsoleEndpoint(to, 'GET limits', {
    query,
    handle: ({ viewer, query }) => quotas.show(callerFor(viewer, query.tenant)),
  })
  addConsoleEndpoint(to, 'POST limits', {
    query,
    body: limitSettings,
    handle({ viewer, query, body }) {
      requireOperator(viewer)
      return quotas.set(tenantFor(viewer, query.tenant), body)
    },
  })
  addConsoleEndpoint(to, 'POST block', {
    query,
    body: z.strictObject({ isBlocked: z.boolean() }),
    async handle({ viewer, query, body: { isBlocked } }) {
      requireOperator(viewer)
      const tenant = tenantFor(viewer, query.tenant)
      const quota = await quotas.block(tenant, isBlocked)
      // Blocking does not affect open connections, so close them explicitly.
      if (isBlocked) await servers.closeAll(tenant)
      return quota
    },
  })
}
