/** Exposes tenant limits to HTTP requests and sync sessions. */

import type { ServiceParts } from '../../api/assemble.ts'
import { requireNone } from '../../permissions/require.ts'
import { EVERYBODY } from '../../permissions/who.ts'
import { reading } from '../../policy/requests.ts'
import type { Quotas } from './open-quotas.ts'
import type { TenantQuotas } from './types.ts'

export function tenantQuotas(quotas: Quotas, { permissions, gate }: ServiceParts): TenantQuotas {
  return {
    async show(caller) {
      // Restrict to tenant owners, because the document count includes documents that others may not read.
      requireNone(permissions.administers(caller) ? undefined : 'viewing limits requires the tenant-wide owner role')
      await gate.require(reading(caller, EVERYBODY, 'http'))
      return quotas.admin.show(caller.tenant)
    },
    async set(tenant, settings) {
      await quotas.admin.set({ tenant, settings })
      return quotas.admin.show(tenant)
    },
    async block(tenant, isBlocked) {
      await quotas.block(tenant, isBlocked)
      return quotas.admin.show(tenant)
    },
    spend: (tenant, operations, isAllowed) => quotas.spend(tenant, operations, isAllowed),
    connect: (tenant) => quotas.connect(tenant),
  }
}
