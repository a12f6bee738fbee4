/** Webhook errors, in their own table because existing programs enumerate `ServerErrorCode`. */
import { type RefusalClass, refusalClass } from '@joinery/http'

export const webhookErrors = {
  WEBHOOK_URL: {
    status: 400,
    title: 'The webhook URL is not allowed',
    advice: 'Use a publicly reachable http or https URL without a user name or password.',
  },
  WEBHOOK_UNKNOWN: {
    status: 404,
    title: 'There is no such webhook',
    advice: 'List the ids with joinery webhooks ls or GET /v1/webhooks.',
  },
}

export type WebhookErrorCode = keyof typeof webhookErrors

export const WebhookError: RefusalClass<'WebhookError', WebhookErrorCode> = refusalClass('WebhookError', webhookErrors)
export type WebhookError = InstanceType<typeof WebhookError>
