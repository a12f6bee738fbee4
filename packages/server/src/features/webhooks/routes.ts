/** Endpoints for a tenant's webhooks. */

import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import type { WebhookErrorCode } from './errors.ts'
import {
  newWebhook,
  refusedList,
  replayQuery,
  webhookId,
  webhookList,
  webhookRequest,
  webhookTrial,
} from './schemas.ts'
import type { TenantWebhooks } from './types.ts'

const WEBHOOKS = '/v1/webhooks'

export function addWebhookRoutes(to: Endpoints<WebhookErrorCode>, webhooks: TenantWebhooks): void {
  const list = { 200: { description: 'The current webhooks.', schema: webhookList } }
  addEndpoint(to, {
    method: 'get',
    path: WEBHOOKS,
    operationId: 'listWebhooks',
    summary: 'List the webhooks of the tenant',
    description: 'For owners of all documents. Secrets are not shown.',
    query: noQuery,
    answers: list,
    refusals: [],
    handle: async ({ caller }) => ({ status: 200, body: { webhooks: await webhooks.list(caller) } }),
  })
  addEndpoint(to, {
    method: 'post',
    path: WEBHOOKS,
    operationId: 'createWebhook',
    summary: 'Create a webhook for document changes',
    description:
      'For owners of all documents. Events begin with the next change, and are signed with the secret in the response.',
    query: noQuery,
    body: webhookRequest(to.options.limits),
    answers: { 201: { description: 'The webhook, with its secret.', schema: newWebhook } },
    refusals: ['WEBHOOK_URL', 'LIMIT_EXCEEDED'],
    handle: async ({ caller, body }) => ({ status: 201, body: await webhooks.add(caller, body) }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: WEBHOOKS,
    operationId: 'deleteWebhook',
    summary: 'Remove a webhook',
    description: 'For owners of all documents.',
    query: webhookId,
    answers: list,
    refusals: ['WEBHOOK_UNKNOWN'],
    async handle({ caller, query, once }) {
      await once(() => webhooks.remove(caller, query.id))
      return { status: 200, body: { webhooks: await webhooks.list(caller) } }
    },
  })
  addEndpoint(to, {
    method: 'post',
    path: `${WEBHOOKS}/test`,
    operationId: 'testWebhook',
    summary: 'Send a test event',
    description: 'For owners of all documents. The event has the type `webhook.test`, and is sent once.',
    query: webhookId,
    answers: { 200: { description: 'The delivery result.', schema: webhookTrial } },
    refusals: ['WEBHOOK_UNKNOWN'],
    handle: async ({ caller, query }) => ({ status: 200, body: await webhooks.try(caller, query.id) }),
  })
  addEndpoint(to, {
    method: 'get',
    path: `${WEBHOOKS}/refused`,
    operationId: 'listRefusedEvents',
    summary: 'List the events that the receiver has refused',
    description: 'For owners of all documents. Lists one event per document; its later events are queued behind it.',
    query: webhookId,
    answers: { 200: { description: 'The events, with the response from the receiver.', schema: refusedList } },
    refusals: ['WEBHOOK_UNKNOWN'],
    handle: async ({ caller, query }) => ({ status: 200, body: { refused: await webhooks.refused(caller, query.id) } }),
  })
  addEndpoint(to, {
    method: 'post',
    path: `${WEBHOOKS}/replay`,
    operationId: 'replayEvents',
    summary: 'Resend refused events immediately',
    description: 'For owners of all documents. A disabled webhook resumes where it left off.',
    query: replayQuery,
    answers: list,
    refusals: ['WEBHOOK_UNKNOWN'],
    async handle({ caller, query: { id, since }, once }) {
      await once(() => webhooks.replay(caller, id, { since }))
      return { status: 200, body: { webhooks: await webhooks.list(caller) } }
    },
  })
}
