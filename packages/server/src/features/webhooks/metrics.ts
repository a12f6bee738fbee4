import type { Instruments } from '../../metrics/instruments.ts'
import type { ServiceObserver } from '../../metrics/observer.ts'
import type { TenantWebhooks } from './types.ts'

export function webhookMetrics({ counter }: Instruments): Pick<ServiceObserver, 'delivered'> {
  const help = 'Events sent to webhooks, by outcome (accepted, refused).'
  const deliveries = counter('joinery_webhook_deliveries_total', help, 'outcome')
  return { delivered: (isAccepted) => deliveries.inc({ outcome: isAccepted ? 'accepted' : 'refused' }) }
}

/** The Prometheus name and help text of each webhook gauge. */
export const webhookGauges = {
  webhookWaitSeconds: ['joinery_webhook_wait_seconds', 'Age of the oldest event that this server has yet to deliver.'],
  webhooksDisabled: ['joinery_webhooks_disabled', 'Webhooks disabled after a 410 response or days of failures.'],
} as const

export function webhookFigures(service: {
  readonly webhooks?: TenantWebhooks | undefined
}): Record<keyof typeof webhookGauges, () => number> {
  return {
    webhookWaitSeconds: () => (service.webhooks?.load.waitingMs ?? 0) / 1000,
    webhooksDisabled: () => service.webhooks?.load.disabled ?? 0,
  }
}
