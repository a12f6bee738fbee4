/** Limits the storage, connections and operations of each tenant. */

import { SessionRefusal } from '@joinery/sync'
import type { Feature } from '../../feature.ts'
import type { Quotas } from './open-quotas.ts'
import { countOperations, countRequest } from './rate-limit.ts'
import { addLimitsRoutes } from './routes.ts'
import { tenantQuotas } from './service.ts'
import type { TenantQuotas } from './types.ts'

const tooFast = (retryAfterMs: number): SessionRefusal =>
  new SessionRefusal('rate_limited', 'the tenant exceeded its limit of operations per second', { retryAfterMs })

export const quotasFeature: Feature<{ quotas?: Quotas }, { quotas?: TenantQuotas | undefined }> = {
  attach: (parts, { quotas }) =>
    quotas && {
      api: { quotas: tenantQuotas(quotas, parts) },
      beforeQueue({ tenant }, changes) {
        const waitMs = quotas.spend(tenant, changes)?.waitMs ?? 0
        return waitMs > 0 ? tooFast(waitMs) : undefined
      },
      beforeCommit: (tenant, more) => quotas.excess(tenant, more),
      afterResize: (tenant, change) => quotas.stored(tenant, change),
      afterCompaction: (tenant) => quotas.compacted(tenant),
      afterRepair: ({ key }) => quotas.compacted(key.tenant),
      close: () => quotas.close(),
    },
  http: ({ quotas }) =>
    quotas && {
      routes: (to) => addLimitsRoutes(to, quotas),
      beforeRequest: (c, { tenant }) => countRequest(c, quotas, tenant),
      afterBody: ({ tenant }, body) => countOperations(quotas, tenant, body),
      beforeSession: (tenant) => quotas.connect(tenant),
    },
}
