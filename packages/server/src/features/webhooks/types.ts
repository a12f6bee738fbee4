/** Types for webhooks, which notify other programs of document changes over HTTP. */
import type { Caller } from '../../types.ts'

/** Where a webhook sends events, and for which documents. */
export interface WebhookOptions {
  /** The URL to which events are posted. */
  readonly url: string
  /** A document id pattern, such as `plans/*`. Defaults to all documents. */
  readonly documents?: string | undefined
}

/** A registered webhook and its health, without its secret. */
export interface Webhook extends WebhookOptions {
  /** Identifies the webhook in the methods of `TenantWebhooks`. */
  readonly id: string
  /** When the webhook was added, as an RFC 3339 timestamp. */
  readonly createdAt: string
  /** The reason that deliveries are failing. Absent if the webhook is healthy. */
  readonly failing?: WebhookFailure | undefined
  /** When the webhook was disabled (RFC 3339), because its receiver returned 410 or accepted nothing for days. */
  readonly disabledAt?: string | undefined
}

/** An event that the receiver refused. Later events for the same document are queued behind it. */
export interface RefusedDelivery {
  /** The id of the document that the event is about. */
  readonly document: string
  /** The event type, such as `document.updated`. */
  readonly type: string
  /** The document version that the event reports. */
  readonly version: number
  /** When the event was first refused, as an RFC 3339 timestamp. */
  readonly since: string
  /** The number of delivery attempts so far. */
  readonly attempts: number
  /** The time of the next retry (RFC 3339). Absent if the server has given up. */
  readonly next?: string
  /** Why the last attempt failed. */
  readonly reason: string
  /** The start of the receiver's response body. */
  readonly answer?: string
}

/** Options of `TenantWebhooks.replay`. */
export interface ReplayOptions {
  /** Also resends already accepted events for changes made since this RFC 3339 timestamp. */
  readonly since?: string | undefined
}

/** Since when, and why, a webhook's deliveries have been failing. */
export interface WebhookFailure {
  /** When deliveries began to fail, as an RFC 3339 timestamp. */
  readonly since: string
  /** Why the last attempt failed. */
  readonly reason: string
}

/** A webhook that was just added, with its signing secret. */
export interface NewWebhook extends Webhook {
  /** The secret used to sign requests. It is returned only once. */
  readonly secret: string
}

/** The result of sending a test event. */
export interface WebhookTrial {
  /** Whether the receiver accepted the event. */
  readonly delivered: boolean
  /** The HTTP status, or undefined if there was no response. */
  readonly status?: number | undefined
  /** Why the event was not delivered. */
  readonly reason?: string | undefined
  /** The start of the response body, if the receiver did not accept the event. */
  readonly text?: string | undefined
}

/** Webhook health figures for monitoring. */
export interface WebhookLoad {
  /** The age of the oldest undelivered event. */
  readonly waitingMs: number
  /** The number of disabled webhooks. */
  readonly disabled: number
}

/** Manages a tenant's webhooks. The caller must own all of the tenant's documents. */
export interface TenantWebhooks {
  /** Lists the tenant's webhooks, without their secrets. */
  list(caller: Caller): Promise<readonly Webhook[]>
  /** Adds a webhook, which receives events from the next change on. Throws `WEBHOOK_URL` or `LIMIT_EXCEEDED`. */
  add(caller: Caller, options: WebhookOptions): Promise<NewWebhook>
  /** Removes a webhook. Throws `WEBHOOK_UNKNOWN`. */
  remove(caller: Caller, id: string): Promise<void>
  /** Sends a test event. Throws `WEBHOOK_UNKNOWN`. */
  try(caller: Caller, id: string): Promise<WebhookTrial>
  /** Lists the oldest refused event of each document. Throws `WEBHOOK_UNKNOWN`. */
  refused(caller: Caller, id: string): Promise<readonly RefusedDelivery[]>
  /** Retries refused events immediately, and re-enables a disabled webhook. Throws `WEBHOOK_UNKNOWN`. */
  replay(caller: Caller, id: string, options?: ReplayOptions): Promise<void>
  /** Health figures for all webhooks that this server delivers, across tenants. */
  readonly load: WebhookLoad
  /** Returns the tenants that have a failing or disabled webhook. */
  failingTenants(): Promise<ReadonlySet<string>>
}
