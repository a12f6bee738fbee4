import type { Instruments } from '../../metrics/instruments.ts'
import type { ServiceObserver } from '../../metrics/observer.ts'

export function webhookMetrics({ counter }: Instruments): Pick<ServiceObserver, 'delivered'> {
  const help = 'Events sent to webhooks, by outcome (accepted, refused).'
  const deliveries = counter('joinery_webhook_deliveries_total', help, 'outcome')
  return { delivered: (isAccepted) => deliveries.inc({ outcome: isAccepted ? 'accepted' : 'refused' }) }
}

export const webhookGauges = {
  webhookWaitSeconds: ['joinery_webhook_wait_seconds', 'Age of the oldest event that this server has yet to deliver.'],
  webhooksDisabled: ['joinery_webhooks_disabled', 'Webhooks disabled after a 410 response or days of failures.'],
} as const
