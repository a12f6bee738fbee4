/** Endpoints for a tenant's webhooks. */

import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import type { WebhookErrorCode } from './errors.ts'
import { replayQuery, webhookId, webhookRequest } from './schemas.ts'
import type { TenantWebhooks } from './types.ts'

const WEBHOOKS = '/v1/webhooks'

export function addWebhookRoutes(to: Endpoints<WebhookErrorCode>, webhooks: TenantWebhooks): void {
  addEndpoint(to, {
    method: 'get',
    path: WEBHOOKS,
    operationId: 'listWebhooks',
    query: noQuery,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: { webhooks: await webhooks.list(caller) } }),
  })
  addEndpoint(to, {
    method: 'post',
    path: WEBHOOKS,
    operationId: 'createWebhook',
    secrets: ['secret'],
    query: noQuery,
    body: webhookRequest(to.options.limits),
    refusals: ['WEBHOOK_URL', 'LIMIT_EXCEEDED'],
    handle: async ({ caller, body }) => ({ status: 201, body: await webhooks.add(caller, body) }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: WEBHOOKS,
    operationId: 'deleteWebhook',
    query: webhookId,
    refusals: ['WEBHOOK_UNKNOWN'],
    async handle({ caller, query }) {
      await webhooks.remove(caller, query.id)
      return { status: 200, body: { webhooks: await webhooks.list(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'post',
    path: `${WEBHOOKS}/test`,
    operationId: 'testWebhook',
    query: webhookId,
    refusals: ['WEBHOOK_UNKNOWN'],
    handle: async ({ caller, query }) => ({ status: 200, body: await webhooks.try(caller, query.id) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: `${WEBHOOKS}/refused`,
    operationId: 'listRefusedEvents',
    query: webhookId,
    refusals: ['WEBHOOK_UNKNOWN'],
    handle: async ({ caller, query }) => ({ status: 200, body: { refused: await webhooks.refused(caller, query.id) } }),
  })
  addEndpoint(to, {
    method: 'post',
    path: `${WEBHOOKS}/replay`,
    operationId: 'replayEvents',
    query: replayQuery,
    refusals: ['WEBHOOK_UNKNOWN'],
    async handle({ caller, query: { id, since } }) {
      await webhooks.replay(caller, id, { since })
      return { status: 200, body: { webhooks: await webhooks.list(caller) } }
    },
  })
}
