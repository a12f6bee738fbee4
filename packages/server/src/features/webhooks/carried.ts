/** Moves webhooks to another store, together with their secrets and delivery progress. */
import { randomBytes } from 'node:crypto'
import type { Store } from '@joinery/sync'
import { lastPosition } from './last-position.ts'
import { type StoredWebhook, WebhookBook, type WebhookPlace } from './webhook-book.ts'

export interface CarriedWebhook {
  readonly webhook: StoredWebhook
  readonly place: WebhookPlace
}

async function openBook(store: Store): Promise<WebhookBook> {
  const book = new WebhookBook({ store, random: randomBytes })
  await book.refresh()
  return book
}

export async function readWebhooks(store: Store): Promise<CarriedWebhook[]> {
  const book = await openBook(store)
  return Promise.all(book.all.map(async (webhook) => ({ webhook, place: await book.placeOf(webhook) })))
}

/** Adds webhooks to a store whose documents have been restored. No server may have it open. */
export async function adoptWebhooks(store: Store, carried: readonly CarriedWebhook[]): Promise<void> {
  const book = await openBook(store)
  for (const { webhook, place } of carried) {
    // If the newest entries were compacted away, this store reuses their positions, which must not count as delivered.
    const last = await lastPosition(store, webhook.tenant)
    await book.add({ ...webhook, after: Math.min(webhook.after, last) })
    await book.setPlace(webhook.id, { ...place, position: Math.min(place.position, last) })
  }
}
