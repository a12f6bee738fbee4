/** The webhook limits and their defaults. They are also listed in `docs/reference/limits.md`. */
export const webhookLimits = {
  /** Webhooks per tenant. Each reads the tenant's log independently. */
  webhooksTenantMax: 20,
  /** Length of a webhook URL. */
  webhookUrlUnitsMax: 2_048,
  /** Timeout for one delivery. A slower receiver should store the event and process it later. */
  deliveryMsMax: 15_000,
  /** Log entries read at a time. Consecutive updates of a document among them become one event. */
  webhookEntriesMax: 200,
  /** Concurrent requests per webhook, each for a different document. */
  deliveriesMax: 8,
  /** Documents with refused events awaiting a retry. At this limit, the webhook stops reading new events. */
  refusedDocumentsMax: 50,
  /** Refused events kept per document. Beyond this, older ones are dropped if a later one has the same type. */
  refusedEventsMax: 20,
  /** Length of the response text stored for a refused event. */
  webhookAnswerUnitsMax: 300,
  /** Time until the server gives up on a document's refused events, or on a webhook that accepts none: five days. */
  webhookRefusedMsMax: 432_000_000,
  /** Retry delay after the first failure. It doubles with each further failure. */
  redeliveryMsMin: 1_000,
  /** Maximum retry delay. A receiver that has recovered gets its events within this time. */
  redeliveryMsMax: 600_000,
  /** The longest `Retry-After` that is obeyed, so that a mistaken header cannot silence a webhook for long. */
  webhookRetryAfterMsMax: 3_600_000,
  /** How often a busy webhook saves its log position. After a crash, events since the last save are resent. */
  webhookPlaceMs: 1_000,
} as const

export type WebhookLimits = { readonly [Name in keyof typeof webhookLimits]: number }
