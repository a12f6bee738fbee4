/**
 * Stores all tenants' webhooks as store-local values, which backups and copies omit. Otherwise a copy of the store
 * would send events to the original's receivers. This also keeps the secrets out of backups.
 */

import { pushTo } from '@joinery/core/internal'
import { ownValuePrefix, type Store } from '@joinery/sync'
import { settingKinds } from '../../values/setting-kinds.ts'
import { SharedValues, type SharedValuesOptions } from '../../values/shared-values.ts'
import type { RefusedDocument } from './refused-events.ts'
import type { WebhookOptions } from './types.ts'

export interface StoredWebhook extends WebhookOptions {
  readonly id: string
  readonly tenant: string
  readonly createdAt: string
  /** Stored unhashed, because it is needed to sign requests. */
  readonly secret: string
  /** The position in the tenant's log after which the webhook starts. */
  readonly after: number
  /** The most recent replay request. */
  readonly replay?: Replay
}

export interface Replay {
  readonly id: string
  /** The log position to replay from. If absent, only refused events are resent. */
  readonly after?: number
}

/** A webhook's persisted delivery progress. */
export interface WebhookPlace {
  /** All events up to this log position have been delivered, except those in `refused`. */
  readonly position: number
  readonly refused?: readonly RefusedDocument[]
  /** When the receiver last accepted an event. */
  readonly acceptedMs?: number
  /** When the webhook was disabled, as an RFC 3339 timestamp. */
  readonly disabledAt?: string
  /** The receiver has asked for a pause until this time. */
  readonly pausedUntilMs?: number
  /** The id of the last replay that was started. */
  readonly replayId?: string
}

const PLACES = `${ownValuePrefix}webhook-places/`

/** A cache of parsed webhooks, with the stored values it was built from. */
interface Read {
  readonly from: ReadonlyMap<string, string>
  readonly byTenant: ReadonlyMap<string, readonly StoredWebhook[]>
}

export class WebhookBook {
  readonly #values: SharedValues
  readonly #store: Store
  #read: Read = { from: new Map(), byTenant: new Map() }

  constructor({ store, random }: Pick<SharedValuesOptions, 'random'> & { readonly store: Store }) {
    this.#store = store
    this.#values = new SharedValues({ store, random, kind: settingKinds.webhooks })
  }

  get all(): readonly StoredWebhook[] {
    return [...this.#byTenant().values()].flat()
  }

  /** Returns a tenant's webhooks. O(1), because it is called on every commit. */
  of(tenant: string): readonly StoredWebhook[] {
    return this.#byTenant().get(tenant) ?? []
  }

  #byTenant(): ReadonlyMap<string, readonly StoredWebhook[]> {
    const { all } = this.#values
    if (this.#read.from !== all) {
      const byTenant = new Map<string, StoredWebhook[]>()
      for (const text of all.values()) {
        const webhook = JSON.parse(text) as StoredWebhook
        pushTo(byTenant, webhook.tenant, webhook)
      }
      this.#read = { from: all, byTenant }
    }
    return this.#read.byTenant
  }

  refresh(): Promise<void> {
    return this.#values.refresh()
  }

  watch(onChange: () => void): () => void {
    return this.#values.watch(onChange)
  }

  add(webhook: StoredWebhook): Promise<void> {
    return this.#values.change(webhook.id, () => JSON.stringify(webhook))
  }

  /** Stores a replay request, which is picked up by whichever server delivers the webhook. */
  replay(id: string, replay: Replay): Promise<void> {
    return this.#values.change(id, (text) => text && JSON.stringify({ ...(JSON.parse(text) as StoredWebhook), replay }))
  }

  async remove(id: string): Promise<void> {
    await this.#values.change(id, () => undefined)
    await this.#store.setValue(PLACES + id, undefined)
  }

  async placeOf({ id, after }: StoredWebhook): Promise<WebhookPlace> {
    const text = await this.#store.value(PLACES + id)
    return text === undefined ? { position: after } : (JSON.parse(text) as WebhookPlace)
  }

  /** Returns the delivery progress by webhook id. Webhooks that have not saved any are omitted. */
  async places(): Promise<ReadonlyMap<string, WebhookPlace>> {
    const found = await this.#store.values(PLACES)
    return new Map(found.map(({ name, value }) => [name.slice(PLACES.length), JSON.parse(value) as WebhookPlace]))
  }

  async setPlace(id: string, place: WebhookPlace): Promise<void> {
    // If another server removed the webhook, delete any progress that this server has saved since.
    await this.#store.setValue(PLACES + id, this.#values.all.has(id) ? JSON.stringify(place) : undefined)
  }
}

/** Counts the webhooks of each tenant that has any. Backups and migrations do not include webhooks. */
export async function countWebhooks(store: Pick<Store, 'values'>): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>()
  for (const { value } of await store.values(settingKinds.webhooks.prefix)) {
    const { tenant } = JSON.parse(value) as StoredWebhook
    counts.set(tenant, (counts.get(tenant) ?? 0) + 1)
  }
  return counts
}

/** Returns the tenants that have webhooks, and whose logs may therefore hold undelivered events. */
export async function tenantsWithWebhooks(store: Pick<Store, 'values'>): Promise<ReadonlySet<string>> {
  return new Set((await countWebhooks(store)).keys())
}
