/** Manages a tenant's webhooks. Only owners of all the tenant's documents have access. */

import type { ServiceParts } from '../../api/assemble.ts'
import { type AuditEntry, audited, auditedRevocation, entryBy } from '../../audit/audit.ts'
import { requireNone } from '../../permissions/require.ts'
import { EVERYBODY } from '../../permissions/who.ts'
import { reading } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import type { Webhooks } from './open-webhooks.ts'
import type { TenantWebhooks, Webhook } from './types.ts'

function entryAbout(
  caller: Caller,
  event: 'webhook added' | 'webhook removed',
  { id, url, documents }: Webhook,
): AuditEntry {
  return entryBy(caller, { event, webhook: { id, origin: new URL(url).origin, documents } })
}

export function tenantWebhooks(webhooks: Webhooks, { permissions, gate, audit }: ServiceParts): TenantWebhooks {
  /** Requires access to all documents, because events can reveal any of them. Returns the tenant. */
  const require = async (caller: Caller): Promise<string> => {
    const isAllowed = permissions.administers(caller)
    requireNone(isAllowed ? undefined : 'managing webhooks requires the tenant-wide owner role')
    await gate.require(reading(caller, EVERYBODY, 'http'))
    return caller.tenant
  }
  return {
    list: async (caller) => webhooks.list(await require(caller)),
    add: async (caller, options) =>
      webhooks.add(await require(caller), options, (webhook, store) =>
        audited(audit, entryAbout(caller, 'webhook added', webhook), store),
      ),
    async remove(caller, id) {
      const tenant = await require(caller)
      const webhook = (await webhooks.list(tenant)).find((other) => other.id === id)
      const remove = (): Promise<void> => webhooks.remove(tenant, id)
      // Skip the audit log for an unknown id, which `remove` rejects.
      return webhook === undefined
        ? remove()
        : auditedRevocation(audit, entryAbout(caller, 'webhook removed', webhook), remove)
    },
    try: async (caller, id) => webhooks.try(await require(caller), id),
    refused: async (caller, id) => webhooks.refused(await require(caller), id),
    replay: async (caller, id, options) => webhooks.replay(await require(caller), id, options),
    get load() {
      return webhooks.load
    },
    failingTenants: () => webhooks.failingTenants(),
  }
}
