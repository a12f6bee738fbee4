/** What `/openapi.json` says about the endpoints for webhooks. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { EndpointDocsById } from '../../http/endpoint.ts'

const time = z.string().meta({ format: 'date-time' })

const webhook = z.strictObject({
  id: z.string(),
  url: z.string(),
  documents: z.string().optional(),
  createdAt: time,
  failing: z
    .strictObject({ since: time, reason: z.string() })
    .optional()
    .meta({ description: 'Why events are delayed. Absent while the receiver accepts them.' }),
  disabledAt: time.optional().meta({
    description: 'When delivery was disabled, because the receiver responded with 410 or accepted nothing for days.',
  }),
})

const refusedList = z
  .strictObject({
    refused: z.array(
      z.strictObject({
        document: z.string(),
        type: z.string(),
        version: z.number().int(),
        since: time,
        attempts: z.number().int(),
        next: time.optional().meta({ description: 'The time of the next retry. Absent if the server has given up.' }),
        reason: z.string(),
        answer: z.string().optional().meta({ description: 'The start of the response body from the receiver.' }),
      }),
    ),
  })
  .meta(component('RefusedEvents'))

const webhookList = z.strictObject({ webhooks: z.array(webhook) }).meta(component('WebhookList'))

const newWebhook = webhook
  .extend({ secret: z.string().meta({ description: 'The secret for verifying signatures. Shown only once.' }) })
  .meta(component('NewWebhook'))

const webhookTrial = z
  .strictObject({
    delivered: z.boolean(),
    status: z.number().int().optional().meta({ description: 'The HTTP status; absent if there was no response.' }),
    reason: z.string().optional().meta({ description: 'Why the event was not delivered.' }),
    text: z.string().optional().meta({ description: 'The start of the response body, if delivery failed.' }),
  })
  .meta(component('WebhookTrial'))

const list = { 200: { description: 'The current webhooks.', schema: webhookList } }

export const webhookDocs: EndpointDocsById = {
  listWebhooks: {
    summary: 'List the webhooks of the tenant',
    description: 'For owners of all documents. Secrets are not shown.',
    answers: list,
  },
  createWebhook: {
    summary: 'Create a webhook for document changes',
    description:
      'For owners of all documents. Events begin with the next change, and are signed with the secret in the response.',
    answers: { 201: { description: 'The webhook, with its secret.', schema: newWebhook } },
  },
  deleteWebhook: {
    summary: 'Remove a webhook',
    description: 'For owners of all documents.',
    answers: list,
  },
  testWebhook: {
    summary: 'Send a test event',
    description: 'For owners of all documents. The event has the type `webhook.test`, and is sent once.',
    answers: { 200: { description: 'The delivery result.', schema: webhookTrial } },
  },
  listRefusedEvents: {
    summary: 'List the events that the receiver has refused',
    description: 'For owners of all documents. Lists one event per document; its later events are queued behind it.',
    answers: { 200: { description: 'The events, with the response from the receiver.', schema: refusedList } },
  },
  replayEvents: {
    summary: 'Resend refused events immediately',
    description: 'For owners of all documents. A disabled webhook resumes where it left off.',
    answers: list,
  },
}
