/** Manages a server's webhooks. Each has one sender, which runs on only one of the servers sharing the store. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Store } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { ServerError } from '../../errors.ts'
import { BEAT_MS, ServerBeats } from '../../values/server-beats.ts'
import { checkAddress } from './check-address.ts'
import type { Courier, OpenCourier } from './courier.ts'
import { WebhookError } from './errors.ts'
import { lastPosition, positionBefore } from './last-position.ts'
import { type WebhookLimits, webhookLimits } from './limits.ts'
import { failureOf, shownRefusal } from './refused-events.ts'
import { WebhookSender } from './sender.ts'
import { secretOf, signedHeaders } from './signature.ts'
import type {
  NewWebhook,
  RefusedDelivery,
  ReplayOptions,
  Webhook,
  WebhookLoad,
  WebhookOptions,
  WebhookTrial,
} from './types.ts'
import { type StoredWebhook, WebhookBook, type WebhookPlace } from './webhook-book.ts'

export interface WebhooksOptions {
  readonly store: Store
  readonly random: (bytes: number) => Uint8Array
  readonly nowMs: () => number
  readonly onWarning: (message: string, cause: unknown) => void
  /** Allows receivers on this machine and in private networks. */
  readonly privateWebhooks?: boolean | undefined
  /** Whether a 410 response disables a webhook, or is retried like any other refusal. Default: `disable`. */
  readonly webhookGone?: 'disable' | 'retry' | undefined
  readonly webhookLimits?: Partial<WebhookLimits> | undefined
  /** Called after each request to a receiver. */
  readonly onDelivery?: ((isAccepted: boolean) => void) | undefined
}

type Around = (webhook: Webhook, store: () => Promise<void>) => Promise<void>

/** Stores and delivers the webhooks of all tenants. Unlike `TenantWebhooks`, it checks no permissions. */
export interface Webhooks {
  /** Returns whether the tenant has any webhook. */
  has(tenant: string): boolean
  /** Lists a tenant's webhooks, without their secrets. */
  list(tenant: string): Promise<readonly Webhook[]>
  /** Adds a webhook. `around` wraps the write, e.g. for auditing. It gets the validated webhook and a save function. */
  add(tenant: string, options: WebhookOptions, around?: Around): Promise<NewWebhook>
  /** Removes a webhook, and ends its deliveries. */
  remove(tenant: string, id: string): Promise<void>
  /** Sends a test event. */
  try(tenant: string, id: string): Promise<WebhookTrial>
  /** Lists the oldest refused event of each document. */
  refused(tenant: string, id: string): Promise<readonly RefusedDelivery[]>
  /** Retries refused events immediately, and re-enables a disabled webhook. */
  replay(tenant: string, id: string, options?: ReplayOptions): Promise<void>
  /** Health figures for all webhooks that this server delivers. */
  readonly load: WebhookLoad
  /** When the next delivery is due: 0 while one is in progress, and infinity if none is waiting. */
  readonly dueMs?: number
  /** Returns the tenants that have a failing or disabled webhook. */
  failingTenants(): Promise<ReadonlySet<string>>
  /** Notifies a tenant's webhooks that new changes were stored. */
  stored(tenant: string): void
  /** Loads webhooks that were changed through other servers. */
  refresh(): Promise<void>
  /** Stops all deliveries. Idempotent. */
  close(): Promise<void>
}

const ID_BYTES = 12
const SECRET_BYTES = 32
/** How long shutdown waits for deliveries in progress. */
const LAST_DELIVERIES_MS = 2_000

export async function openWebhooks(options: WebhooksOptions, openCourier: OpenCourier): Promise<Webhooks> {
  const webhooks = new ServerWebhooks(options, openCourier)
  await webhooks.open()
  return webhooks
}

class ServerWebhooks implements Webhooks {
  readonly #options: WebhooksOptions
  readonly #limits: WebhookLimits
  readonly #book: WebhookBook
  readonly #courier: Courier
  /** Heartbeats of the servers that can deliver webhooks. The server with the lowest `seat` number is elected. */
  readonly #beats: ServerBeats<true>
  readonly #adding = new KeyedMutex()
  readonly #senders = new Map<string, WebhookSender>()
  /** When this server was elected to deliver webhooks; undefined while it is not elected. */
  #firstSinceMs: number | undefined
  #ends: (() => void)[] = []
  #closing: Promise<void> | undefined

  constructor(options: WebhooksOptions, openCourier: OpenCourier) {
    this.#options = options
    this.#limits = { ...webhookLimits, ...options.webhookLimits }
    this.#book = new WebhookBook(options)
    this.#courier = openCourier({
      mayBePrivate: options.privateWebhooks ?? false,
      nowMs: options.nowMs,
      ...this.#limits,
    })
    const own = (): true | undefined => (this.#book.all.length > 0 && this.#closing === undefined ? true : undefined)
    this.#beats = new ServerBeats({ ...options, about: 'webhook-senders', own })
  }

  async open(): Promise<void> {
    const { store } = this.#options
    await this.#book.refresh()
    const unwatch = store.watch?.((event) => {
      if (event.type === 'commit') this.stored(event.key.tenant)
      else for (const sender of this.#senders.values()) sender.wake()
    })
    const timer = setInterval(() => void this.#beat(), BEAT_MS).unref()
    this.#ends = [this.#book.watch(() => void this.#beat()), () => clearInterval(timer), () => unwatch?.()]
    await this.#beat()
  }

  /** Exchanges heartbeats, then starts or stops the senders depending on whether this server is elected. */
  async #beat(): Promise<void> {
    const { onWarning } = this.#options
    try {
      if (this.#beats.isNeeded) {
        await this.#beats.publish()
        await this.#beats.read()
      }
    } catch (error) {
      onWarning('could not determine which server delivers webhooks', error)
    }
    this.#sendFor(this.#isSending() && this.#closing === undefined ? this.#book.all : [])
  }

  /** Whether this server delivers webhooks. Once elected, it waits two heartbeats for the previous sender to stop. */
  #isSending(): boolean {
    const { store, nowMs } = this.#options
    if (!this.#beats.isNeeded) return true
    const isFirst = this.#beats.others.every(([seat]) => Number(seat) > Number(store.identity.seat))
    this.#firstSinceMs = isFirst && this.#book.all.length > 0 ? (this.#firstSinceMs ?? nowMs()) : undefined
    return this.#firstSinceMs !== undefined && nowMs() - this.#firstSinceMs >= 2 * BEAT_MS
  }

  #sendFor(webhooks: readonly StoredWebhook[]): void {
    const wanted = new Map(webhooks.map((webhook) => [webhook.id, webhook]))
    for (const [id, sender] of this.#senders) {
      if (wanted.has(id)) continue
      this.#senders.delete(id)
      void sender.cut()
    }
    for (const [id, webhook] of wanted) {
      const sender = this.#senders.get(id)
      const parts = { ...this.#options, book: this.#book, courier: this.#courier, limits: this.#limits }
      if (sender === undefined) this.#senders.set(id, new WebhookSender(webhook, parts))
      else sender.update(webhook)
    }
  }

  stored(tenant: string): void {
    if (this.#senders.size === 0) return
    for (const { id } of this.#book.of(tenant)) this.#senders.get(id)?.wake()
  }

  has(tenant: string): boolean {
    return this.#book.of(tenant).length > 0
  }

  refresh(): Promise<void> {
    return this.#book.refresh()
  }

  async list(tenant: string): Promise<readonly Webhook[]> {
    const own = this.#book.of(tenant)
    return Promise.all(own.map(async (webhook) => shown(webhook, await this.#book.placeOf(webhook))))
  }

  /** Additions run serially per tenant, so that concurrent requests cannot exceed the limit. */
  add(tenant: string, options: WebhookOptions, around: Around = (_, keep) => keep()): Promise<NewWebhook> {
    return this.#adding.run(tenant, () => this.#add(tenant, options, around))
  }

  async #add(tenant: string, { url: address, documents }: WebhookOptions, around: Around): Promise<NewWebhook> {
    const { store, random, nowMs } = this.#options
    if (documents !== undefined && typeof documents !== 'string') throw new TypeError('"documents" must be a string')
    const url = checkAddress(address, {
      unitsMax: this.#limits.webhookUrlUnitsMax,
      mayBePrivate: this.#options.privateWebhooks,
    })
    if (this.#book.of(tenant).length >= this.#limits.webhooksTenantMax) {
      throw new ServerError('LIMIT_EXCEEDED', `a tenant can have at most ${this.#limits.webhooksTenantMax} webhooks`)
    }
    const webhook: StoredWebhook = {
      id: `wh_${Buffer.from(random(ID_BYTES)).toString('hex')}`,
      tenant,
      url,
      documents,
      createdAt: new Date(nowMs()).toISOString(),
      secret: secretOf(random(SECRET_BYTES)),
      after: await lastPosition(store, tenant),
    }
    await around(shown(webhook), () => this.#book.add(webhook))
    return { ...shown(webhook), secret: webhook.secret }
  }

  async remove(tenant: string, id: string): Promise<void> {
    this.#find(tenant, id)
    const sender = this.#senders.get(id)
    // Remove the record first, so that the sender keeps running if the removal fails.
    await this.#book.remove(id)
    await sender?.cut()
  }

  async try(tenant: string, id: string): Promise<WebhookTrial> {
    const { url, secret } = this.#find(tenant, id)
    const { nowMs, random } = this.#options
    const atMs = nowMs()
    const body = JSON.stringify({ type: 'webhook.test', timestamp: new Date(atMs).toISOString(), data: { tenant } })
    const message = { id: `${id}-test-${Buffer.from(random(ID_BYTES)).toString('hex')}`, body, atMs }
    const { retryAfterMs, ...answer } = await this.#courier.deliver({
      url,
      body,
      headers: signedHeaders(secret, message),
    })
    return { delivered: answer.reason === undefined, ...answer }
  }

  async refused(tenant: string, id: string): Promise<readonly RefusedDelivery[]> {
    const { refused = [], pausedUntilMs = 0 } = await this.#book.placeOf(this.#find(tenant, id))
    return refused.map((document) => shownRefusal(document, pausedUntilMs))
  }

  async replay(tenant: string, id: string, { since }: ReplayOptions = {}): Promise<void> {
    const webhook = this.#find(tenant, id)
    const { store, random } = this.#options
    const after = since === undefined ? undefined : await positionBefore(store, webhook, Date.parse(since))
    const replay = { id: Buffer.from(random(ID_BYTES)).toString('hex'), ...(after !== undefined && { after }) }
    await this.#book.replay(id, replay)
  }

  async failingTenants(): Promise<ReadonlySet<string>> {
    const places = await this.#book.places()
    const isFailing = ({ id }: StoredWebhook): boolean => failureOf(places.get(id)?.refused ?? []) !== undefined
    return new Set(this.#book.all.filter(isFailing).map(({ tenant }) => tenant))
  }

  get load(): WebhookLoad {
    const senders = [...this.#senders.values()]
    const nowMs = this.#options.nowMs()
    const waits = senders.map(({ oldestMs = nowMs }) => nowMs - oldestMs)
    return { waitingMs: Math.max(0, ...waits), disabled: senders.filter(({ isDisabled }) => isDisabled).length }
  }

  get dueMs(): number {
    return Math.min(...Array.from(this.#senders.values(), ({ dueMs }) => dueMs))
  }

  #find(tenant: string, id: string): StoredWebhook {
    const found = this.#book.of(tenant).find((webhook) => webhook.id === id)
    if (found === undefined) throw new WebhookError('WEBHOOK_UNKNOWN', `there is no webhook ${JSON.stringify(id)}`)
    return found
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    for (const end of this.#ends) end()
    const senders = [...this.#senders.values()]
    const stopped = Promise.all(senders.map((sender) => sender.stop()))
    await Promise.race([stopped, delay(LAST_DELIVERIES_MS, undefined, { ref: false })])
    await Promise.all(senders.map((sender) => sender.cut()))
    this.#courier.close()
    if (!this.#beats.isNeeded) return
    await this.#beats.end().catch(() => {
      // Ignore the error: the other servers take over when this server's heartbeat expires.
    })
  }
}

function shown({ id, url, documents, createdAt, replay }: StoredWebhook, place?: WebhookPlace): Webhook {
  const failing = failureOf(place?.refused ?? [])
  // Show the webhook as enabled once a replay is requested, even if the sender has not started it yet.
  const disabledAt = replay?.id === place?.replayId ? place?.disabledAt : undefined
  return {
    id,
    url,
    createdAt,
    ...(documents !== undefined && { documents }),
    ...(failing && { failing }),
    ...(disabledAt !== undefined && { disabledAt }),
  }
}
