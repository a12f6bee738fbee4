/** Sends events about changed documents to the webhooks of their tenant. */
import type { Feature } from '../../feature.ts'
import type { Webhooks } from './open-webhooks.ts'
import { tenantWebhooks } from './service.ts'
import type { TenantWebhooks } from './types.ts'
import { tenantsWithWebhooks } from './webhook-book.ts'

export const webhooksFeature: Feature<{ webhooks?: Webhooks }, { webhooks?: TenantWebhooks | undefined }> = {
  attach: (parts, { webhooks }) => ({
    api: { webhooks: webhooks && tenantWebhooks(webhooks, parts) },
    afterCommit: ({ key }) => webhooks?.stored(key.tenant),
    afterRepair: ({ key }) => webhooks?.stored(key.tenant),
    followsLog: (tenant) => webhooks?.has(tenant) ?? false,
    // Query the store, which may have webhooks even if this service does not deliver them.
    followedLogs: () => tenantsWithWebhooks(parts.store),
    close: async () => webhooks?.close(),
  }),
}
