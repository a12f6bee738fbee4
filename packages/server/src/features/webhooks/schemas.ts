/** Request and response schemas for webhooks. */
import { z } from '@hono/zod-openapi'
import { pattern } from '../../http/schemas/requests.ts'
import type { ServerLimits } from '../../limits.ts'
import type { WebhookOptions } from './types.ts'

export const webhookId: z.ZodObject<{ id: z.ZodString }> = z.strictObject({ id: z.string().min(1).max(64) })

export function webhookRequest(limits: Pick<ServerLimits, 'documentIdBytesMax'>): z.ZodType<WebhookOptions> {
  return z
    .strictObject({
      url: z.string().openapi({ description: 'Where events are sent, by `POST`.' }),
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
    .openapi({ description: 'Why events wait. Absent while the receiver accepts them.' }),
  disabledAt: time.optional().openapi({
    description: 'Since when nothing is sent, because the receiver responded with 410 or accepted nothing for days.',
  }),
})

export const replayQuery: z.ZodObject<{ id: z.ZodString; since: z.ZodOptional<z.ZodISODateTime> }> = webhookId.extend({
  since: z.iso
    .datetime({ offset: true })
    .optional()
    .openapi({ description: 'Also sends events again that were accepted after this moment.' }),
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
          .openapi({ description: 'When the event is sent again. Absent where the server has given up.' }),
        reason: z.string(),
        answer: z.string().optional().openapi({ description: 'How the answer of the receiver begins.' }),
      }),
    ),
  })
  .openapi('RefusedEvents')

export const webhookList: z.ZodType<unknown> = z.strictObject({ webhooks: z.array(webhook) }).openapi('WebhookList')

export const newWebhook: z.ZodType<unknown> = webhook
  .extend({ secret: z.string().openapi({ description: 'Verifies the signatures. It is not shown again.' }) })
  .openapi('NewWebhook')

export const webhookTrial: z.ZodType<unknown> = z
  .strictObject({
    delivered: z.boolean(),
    status: z.number().int().optional().openapi({ description: 'Of the answer; absent where there was none.' }),
    reason: z.string().optional().openapi({ description: 'Why it was not delivered.' }),
    text: z.string().optional().openapi({ description: 'How the answer begins, if it was not delivered.' }),
  })
  .openapi('WebhookTrial')
