/** Request and response schemas for webhooks. */
import { z } from '@hono/zod-openapi'
import { pattern } from '../../http/schemas/requests.ts'
import type { ServerLimits } from '../../limits.ts'
import type { WebhookOptions } from './types.ts'

export const webhookId: z.ZodObject<{ id: z.ZodString }> = z.strictObject({ id: z.string().min(1).max(64) })

export function webhookRequest(limits: Pick<ServerLimits, 'documentIdBytesMax'>): z.ZodType<WebhookOptions> {
  return z
    .strictObject({
      url: z.string().openapi({ description: 'The URL that receives events as `POST` requests.' }),
      documents: pattern(limits).optional(),
    })
    .openapi('WebhookRequest', { example: { url: 'https://app.example/joinery', documents: 'plans/*' } })
}

const time = z.string().openapi({ format: 'date-time' })

const webhook = z.strictObject({
  id: z.string(),
  url: z.string(),
  documents: z.string().optional(),
  createdAt: time,
  failing: z
    .strictObject({ since: time, reason: z.string() })
    .optional()
    .openapi({ description: 'Why events are delayed. Absent while the receiver accepts them.' }),
  disabledAt: time.optional().openapi({
    description: 'When delivery was disabled, because the receiver responded with 410 or accepted nothing for days.',
  }),
})

export const replayQuery: z.ZodObject<{ id: z.ZodString; since: z.ZodOptional<z.ZodISODateTime> }> = webhookId.extend({
  since: z.iso
    .datetime({ offset: true })
    .optional()
    .openapi({ description: 'Also resends events that were accepted after this time.' }),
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
        next: time
          .optional()
          .openapi({ description: 'The time of the next retry. Absent if the server has given up.' }),
        reason: z.string(),
        answer: z.string().optional().openapi({ description: 'The start of the response body from the receiver.' }),
      }),
    ),
  })
  .openapi('RefusedEvents')

export const webhookList: z.ZodType<unknown> = z.strictObject({ webhooks: z.array(webhook) }).openapi('WebhookList')

export const newWebhook: z.ZodType<unknown> = webhook
  .extend({ secret: z.string().openapi({ description: 'The secret for verifying signatures. Shown only once.' }) })
  .openapi('NewWebhook')

export const webhookTrial: z.ZodType<unknown> = z
  .strictObject({
    delivered: z.boolean(),
    status: z.number().int().optional().openapi({ description: 'The HTTP status; absent if there was no response.' }),
    reason: z.string().optional().openapi({ description: 'Why the event was not delivered.' }),
    text: z.string().optional().openapi({ description: 'The start of the response body, if delivery failed.' }),
  })
  .openapi('WebhookTrial')
