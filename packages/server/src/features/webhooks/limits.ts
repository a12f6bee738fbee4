/** The webhook limits and their defaults. They are also listed in `docs/reference/limits.md`. */
export const webhookLimits = {
  /** Maximum number of webhooks per tenant. Each reads the tenant's log independently. */
  webhooksTenantMax: 20,
  /** Maximum length of a webhook URL. */
  webhookUrlUnitsMax: 2_048,
  /** Timeout for one delivery. A slower receiver should store the event and process it later. */
  deliveryMsMax: 15_000,
  /** Number of log entries read at a time. Within one read, consecutive updates to a document become one event. */
  webhookEntriesMax: 200,
  /** Maximum number of concurrent requests per webhook, each for a different document. */
  deliveriesMax: 8,
  /** Maximum number of documents with events awaiting a retry. At this limit, the webhook stops reading new events. */
  refusedDocumentsMax: 50,
  /** Maximum refused events per document. Excess events are dropped if a later event has the same type. */
  refusedEventsMax: 20,
  /** Length of the response text stored for a refused event. */
  webhookAnswerUnitsMax: 300,
  /** Time until the server gives up on a document's refused events, or on a webhook that always fails: five days. */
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

/** The limits for webhooks. `webhookLimits` describes them and has the defaults. */
export type WebhookLimits = { readonly [Name in keyof typeof webhookLimits]: number }
