/** Console routes that list a tenant's webhooks and rejected deliveries, and replay those deliveries. */
import * as z from 'zod'
import { callerFor, type Viewer } from '../access/viewer.ts'
import type { TenantWebhooks } from '../features/webhooks/types.ts'
import type { WebhooksAnswer } from './answers.ts'
import { addConsoleEndpoint, type ConsoleEndpoints } from './endpoint.ts'

const tenant = z.string().optional()

export function addWebhookRoutes(to: ConsoleEndpoints, webhooks: TenantWebhooks): void {
  const answer = async (viewer: Viewer, asked: string | undefined): Promise<WebhooksAnswer> => {
    const caller = callerFor(viewer, asked)
    const all = await webhooks.list(caller)
    return {
      webhooks: await Promise.all(
        all.map(async (webhook) => ({ ...webhook, refused: await webhooks.refused(caller, webhook.id) })),
      ),
    }
  }
  addConsoleEndpoint(to, 'GET webhooks', {
    query: z.strictObject({ tenant }),
    handle: ({ viewer, query }) => answer(viewer, query.tenant),
  })
  addConsoleEndpoint(to, 'POST webhooks/replay', {
    query: z.strictObject({ tenant, id: z.string() }),
    async handle({ viewer, query }) {
      await webhooks.replay(callerFor(viewer, query.tenant), query.id)
      return answer(viewer, query.tenant)
    },
  })
}
