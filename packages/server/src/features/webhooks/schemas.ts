/** Request and response schemas for webhooks. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { pattern } from '../../http/schemas/requests.ts'
import type { ServerLimits } from '../../limits.ts'
import type { WebhookOptions } from './types.ts'

export const webhookId: z.ZodObject<{ id: z.ZodString }> = z.strictObject({ id: z.string().min(1).max(64) })

export function webhookRequest(limits: Pick<ServerLimits, 'documentIdBytesMax'>): z.ZodType<WebhookOptions> {
  return z
    .strictObject({
      url: z.string().meta({ description: 'The URL that receives events as `POST` requests.' }),
      documents: pattern(limits).optional(),
    })
    .meta(component('WebhookRequest', { example: { url: 'https://app.example/joinery', documents: 'plans/*' } }))
}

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

export const replayQuery: z.ZodObject<{ id: z.ZodString; since: z.ZodOptional<z.ZodISODateTime> }> = webhookId.extend({
  since: z.iso
    .datetime({ offset: true })
    .optional()
    .meta({ description: 'Also resends events that were accepted after this time.' }),
})

export const refusedList: z.ZodType<unknown> = z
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

export const webhookList: z.ZodType<unknown> = z
  .strictObject({ webhooks: z.array(webhook) })
  .meta(component('WebhookList'))

export const newWebhook: z.ZodType<unknown> = webhook
  .extend({ secret: z.string().meta({ description: 'The secret for verifying signatures. Shown only once.' }) })
  .meta(component('NewWebhook'))

export const webhookTrial: z.ZodType<unknown> = z
  .strictObject({
    delivered: z.boolean(),
    status: z.number().int().optional().meta({ description: 'The HTTP status; absent if there was no response.' }),
    reason: z.string().optional().meta({ description: 'Why the event was not delivered.' }),
    text: z.string().optional().meta({ description: 'The start of the response body, if delivery failed.' }),
  })
  .meta(component('WebhookTrial'))
