/** Limits the storage, connections and operations of each tenant. */

import { SessionRefusal } from '@joinery/sync'
import type { Feature } from '../../feature.ts'
import type { Quotas } from './open-quotas.ts'
import { countOperations, countRequest } from './rate-limit.ts'
import { tenantQuotas } from './service.ts'
import type { TenantQuotas } from './types.ts'

/** Caps the retry delay, as the rate limit may be raised meanwhile. Clients report longer waits to the application. */
const WAIT_MS_MAX = 5_000

export const tooFastMessage = 'the tenant exceeded its operations-per-second limit'

function tooFast(waitMs: number): SessionRefusal {
  const code = waitMs > WAIT_MS_MAX ? 'quota_exceeded' : 'rate_limited'
  const retryAfterMs = Math.min(waitMs, WAIT_MS_MAX)
  return new SessionRefusal(code, tooFastMessage, { retryAfterMs })
}

export const quotasFeature: Feature<{ quotas?: Quotas }, { quotas?: TenantQuotas | undefined }> = {
  attach: (parts, { quotas }) =>
    quotas && {
      api: { quotas: tenantQuotas(quotas, parts) },
      beforeQueue({ tenant }, changes) {
        const waitMs = quotas.spend(tenant, changes)?.waitMs ?? 0
        return waitMs > 0 ? tooFast(waitMs) : undefined
      },
      beforeCommit: (tenant, more, id) => quotas.excess(tenant, more, id),
      afterAttempt: (key) => quotas.release?.(key),
      afterResize: (tenant, change) => quotas.stored(tenant, change),
      afterCompaction: (tenant) => quotas.compacted(tenant),
      afterRepair: ({ key }) => quotas.compacted(key.tenant),
      close: () => quotas.close(),
    },
  http: ({ quotas }) =>
    quotas && {
      beforeRequest: (c, { tenant }) => countRequest(c, quotas, tenant),
      afterBody: ({ tenant }, body) => countOperations(quotas, tenant, body),
      beforeSession: (tenant) => quotas.connect(tenant),
    },
}
