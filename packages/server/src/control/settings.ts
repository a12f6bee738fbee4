/** The control requests for keys and limits, which do not depend on a socket. */
import type { LimitAdmin } from '../features/quotas/types.ts'
import type { KeyRing } from '../keys.ts'
import type { SettingsRequest } from './requests.ts'

export async function runSettingsRequest(
  request: SettingsRequest,
  { keys, tenantLimits }: { readonly keys: KeyRing; readonly tenantLimits?: LimitAdmin | undefined },
): Promise<unknown> {
  switch (request.command) {
    case 'limits.list':
      return tenantLimits?.list()
    case 'limits.set':
      return tenantLimits?.set(request)
    case 'limits.show':
      return tenantLimits?.show(request.tenant)
    case 'keys.create':
      return keys.create(request)
    case 'keys.list':
      return keys.list(request.tenant)
    case 'keys.revoke':
      return (await keys.revoke(request.id)) ?? null
  }
}
