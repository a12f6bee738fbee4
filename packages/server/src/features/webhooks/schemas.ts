/** Request schemas for webhooks. */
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

export const replayQuery: z.ZodObject<{ id: z.ZodString; since: z.ZodOptional<z.ZodISODateTime> }> = webhookId.extend({
  since: z.iso
    .datetime({ offset: true })
    .optional()
    .meta({ description: 'Also resends events that were accepted after this time.' }),
})
