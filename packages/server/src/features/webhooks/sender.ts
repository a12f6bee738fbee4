/**
 * Sends one webhook's events, reading the tenant's log from its stored position. Each document has at most one request
 * in flight, independently of other documents. Refused events are handled by `refused-events.ts`.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { DocumentHead, LogEntry, Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { matchesPattern } from '../../permissions/document-pattern.ts'
import type { Courier, Delivery } from './courier.ts'
import { type DocumentEvent, eventsOf, messageOf } from './events.ts'
import type { WebhookLimits } from './limits.ts'
import { PendingEvents } from './pending-events.ts'
import { type Moment, RefusedEvents } from './refused-events.ts'
import { signedHeaders } from './signature.ts'
import { Throttle } from './throttle.ts'
import type { StoredWebhook, WebhookBook, WebhookPlace } from './webhook-book.ts'

export interface SenderOptions {
  readonly store: Store
  readonly book: Pick<WebhookBook, 'placeOf' | 'setPlace'>
  readonly courier: Courier
  readonly limits: WebhookLimits
  readonly webhookGone?: 'disable' | 'retry' | undefined
  readonly nowMs: () => number
  /** Called on store failures, and when a webhook is disabled or gives up on events. */
  readonly onWarning: (message: string, cause: unknown) => void
  readonly onDelivery?: ((isAccepted: boolean) => void) | undefined
}

const GONE = 410
/** The maximum number of pages of pending events. At this limit, the sender pauses reading the log. */
const PENDING_PAGES_MAX = 10

export class WebhookSender {
  #webhook: StoredWebhook
  readonly #options: SenderOptions
  readonly #stopping = new AbortController()
  readonly #cutting = new AbortController()
  readonly #done: Promise<void>
  readonly #pending = new PendingEvents()
  readonly #throttle: Throttle
  /** Requests in flight, by document id. */
  readonly #requests = new Map<string, { readonly isRetry: boolean; readonly done: Promise<void> }>()
  /** The sender's progress. `position` is the read position; the saved position lags while events are pending. */
  #place: WebhookPlace = { position: 0 }
  #refused: RefusedEvents
  #isSaved = true
  #savedMs = 0
  /** Whether the log may have unread entries. */
  #hasNews = true
  /** Whether the sender was woken since the current loop iteration began. */
  #isWoken = false
  /** The end of the current sleep, or 0 while the loop runs. */
  #sleepsUntilMs = 0
  #resume: () => void = () => {}

  constructor(webhook: StoredWebhook, options: SenderOptions) {
    this.#webhook = webhook
    this.#options = options
    this.#refused = new RefusedEvents([], options.limits)
    this.#throttle = new Throttle(options.limits)
    this.#done = this.#run()
  }

  /** Notifies the sender that the log may have new entries. */
  wake(): void {
    this.#hasNews = true
    this.#wake()
  }

  /** Adopts an updated webhook record if it requests a new replay. */
  update(webhook: StoredWebhook): void {
    if (webhook.replay?.id === this.#webhook.replay?.id) return
    this.#webhook = webhook
    this.wake()
  }

  /** The time of the oldest undelivered event. Undefined if there is none or the webhook is disabled. */
  get oldestMs(): number | undefined {
    const times = [this.#pending.oldestMs, this.#refused.oldestMs].filter((time) => time !== undefined)
    return this.isDisabled || times.length === 0 ? undefined : Math.min(...times)
  }

  /** When the sender next has work, unless it is woken earlier. */
  get dueMs(): number {
    return this.#requests.size > 0 ? 0 : this.#sleepsUntilMs
  }

  get isDisabled(): boolean {
    return this.#place.disabledAt !== undefined
  }

  /** Stops sending. Resolves when requests in flight have completed and the position is saved. */
  stop(): Promise<void> {
    this.#stopping.abort()
    this.#wake()
    return this.#done
  }

  /** Stops and aborts requests in flight. They are resent if the webhook resumes, so duplicates are possible. */
  cut(): Promise<void> {
    this.#cutting.abort()
    return this.stop()
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted
  }

  get #moment(): Moment {
    return { nowMs: this.#options.nowMs(), acceptedMs: this.#place.acceptedMs ?? 0 }
  }

  #wake(): void {
    this.#isWoken = true
    this.#sleepsUntilMs = 0
    this.#resume()
  }

  async #run(): Promise<void> {
    const { onWarning, limits } = this.#options
    let isLoaded = false
    while (!this.#isStopped) {
      try {
        if (!isLoaded) await this.#load()
        isLoaded = true
        await this.#step()
      } catch (error) {
        onWarning(`${this.#name} could not read the log or store its position`, error)
        await delay(limits.redeliveryMsMin, undefined, { signal: this.#stopping.signal, ref: false }).catch(() => {
          // Ignore the abort error: the sender was stopped, so the loop exits.
        })
      }
    }
    await Promise.all([...this.#requests.values()].map(({ done }) => done))
    if (!isLoaded) return
    await this.#save().catch((error: unknown) => onWarning(`the position of ${this.#name} could not be stored`, error))
  }

  async #load(): Promise<void> {
    const { refused = [], pausedUntilMs = 0, ...place } = await this.#options.book.placeOf(this.#webhook)
    this.#place = place
    this.#refused = new RefusedEvents(refused, this.#options.limits)
    this.#throttle.pausedUntilMs = pausedUntilMs
  }

  async #step(): Promise<void> {
    const { nowMs, limits } = this.#options
    this.#isWoken = false
    const isActive = this.#beginReplay() && !this.isDisabled
    if (isActive && this.#wantsPage) await this.#readPage()
    const startedMs = nowMs()
    if (isActive) this.#startRequests(startedMs)
    const hasMore = isActive && this.#wantsPage
    const isIdle = !hasMore && this.#requests.size === 0
    if (!this.#isSaved && (isIdle || startedMs - this.#savedMs >= limits.webhookPlaceMs)) await this.#save()
    // Yield between pages, because many consecutive pages may contain no events for this webhook.
    await (hasMore ? yieldToEventLoop() : this.#sleep(startedMs))
  }

  /** Starts a requested replay. Returns false while requests in flight must finish first to preserve event order. */
  #beginReplay(): boolean {
    const { replay } = this.#webhook
    if (replay === undefined || replay.id === this.#place.replayId) return true
    if (replay.after !== undefined && this.#requests.size > 0) return false
    const { disabledAt, ...place } = this.#place
    this.#place = { ...place, replayId: replay.id }
    if (replay.after !== undefined) {
      this.#place = { ...this.#place, position: Math.min(this.#pending.settledUpTo(place.position), replay.after) }
      this.#pending.clear()
    }
    this.#refused.repeatAll(this.#options.nowMs())
    this.#throttle.pausedUntilMs = 0
    this.#hasNews = true
    this.#isSaved = false
    return true
  }

  /** Sleeps until woken, or until the next retry, end of throttling or position save is due. */
  async #sleep(sinceMs: number): Promise<void> {
    if (this.#isWoken || this.#isStopped) return
    const { nowMs, limits } = this.#options
    const { pausedUntilMs } = this.#throttle
    const sendMs = pausedUntilMs > sinceMs ? pausedUntilMs : this.#refused.nextAfter(sinceMs)
    const untilMs = Math.min(sendMs, this.#isSaved ? sendMs : this.#savedMs + limits.webhookPlaceMs)
    this.#sleepsUntilMs = untilMs
    let timer: NodeJS.Timeout | undefined
    await new Promise<void>((resolve) => {
      this.#resume = resolve
      if (Number.isFinite(untilMs)) timer = setTimeout(resolve, Math.max(0, untilMs - nowMs())).unref()
    })
    clearTimeout(timer)
    this.#sleepsUntilMs = 0
  }

  /** Whether to read more of the log. Only true if every document with pending events has a request in flight. */
  get #wantsPage(): boolean {
    if (!this.#hasNews || this.#refused.isFull) return false
    const hasRoom = this.#pending.size < PENDING_PAGES_MAX * this.#options.limits.webhookEntriesMax
    return hasRoom && this.#pending.heads.every(({ document }) => this.#requests.has(document))
  }

  async #readPage(): Promise<void> {
    const { store, limits, nowMs } = this.#options
    const page = { after: this.#place.position, limit: limits.webhookEntriesMax }
    this.#hasNews = false
    try {
      const entries = await store.tenantLog(this.#webhook.tenant, page)
      const last = entries.at(-1)
      if (last === undefined) return
      for (const event of await this.#eventsOf(entries)) {
        if (!this.#refused.queue(event, nowMs())) this.#pending.add(event)
      }
      this.#place = { ...this.#place, position: last.position }
      this.#hasNews = true
      this.#isSaved = false
    } catch (error) {
      this.#hasNews = true
      throw error
    }
  }

  async #eventsOf(entries: readonly LogEntry[]): Promise<readonly DocumentEvent[]> {
    const { documents = '*' } = this.#webhook
    const wanted = entries.filter(({ key }) => matchesPattern(documents, key.id))
    const heads = new Map<string, DocumentHead>()
    for (const { key } of wanted) {
      const head = heads.has(key.id) ? undefined : await unlessDamaged(this.#options.store.head(key))
      if (head !== undefined) heads.set(key.id, head)
    }
    return eventsOf(wanted, heads)
  }

  #startRequests(nowMs: number): void {
    const { requestsMax, pausedUntilMs } = this.#throttle
    if (this.#isStopped || this.isDisabled || nowMs < pausedUntilMs) return
    const isFree = ({ document }: DocumentEvent): boolean => !this.#requests.has(document)
    const room = (): number => Math.max(0, requestsMax - this.#requests.size)
    // Retries may hang again, so they may use at most half of the allowed concurrent requests.
    const retries = [...this.#requests.values()].filter(({ isRetry }) => isRetry).length
    const retryRoom = Math.min(room(), Math.max(0, Math.ceil(requestsMax / 2) - retries))
    for (const event of this.#refused.due(nowMs).filter(isFree).slice(0, retryRoom)) this.#start(event, true)
    for (const event of this.#pending.heads.filter(isFree).slice(0, room())) this.#start(event, false)
  }

  #start(event: DocumentEvent, isRetry: boolean): void {
    const { courier, nowMs, onDelivery } = this.#options
    const { url, secret } = this.#webhook
    const { id, body } = messageOf(this.#webhook, event)
    const headers = signedHeaders(secret, { id, body, atMs: nowMs() })
    const done = courier.deliver({ url, body, headers }, this.#cutting.signal).then((answer) => {
      this.#requests.delete(event.document)
      if (this.#cutting.signal.aborted) return
      if (answer.reason === undefined) this.#onAccepted(event)
      else this.#onRefused(event, answer)
      this.#isSaved = false
      this.#wake()
      onDelivery?.(answer.reason === undefined)
    })
    this.#requests.set(event.document, { isRetry, done })
  }

  #onAccepted(event: DocumentEvent): void {
    this.#pending.remove(event)
    this.#refused.accept(event, this.#moment)
    this.#throttle.accepted()
    this.#place = { ...this.#place, acceptedMs: this.#options.nowMs() }
  }

  #onRefused({ document }: DocumentEvent, answer: Delivery): void {
    const moment = this.#moment
    const warn = (what: string): void =>
      this.#options.onWarning(
        `${this.#name} ${what}`,
        Object.assign(new Error(answer.reason), { code: 'NOT_DELIVERED' }),
      )
    this.#throttle.refused(answer, moment.nowMs)
    if (this.#refused.refuse(document, this.#pending.take(document), answer, moment)) {
      warn(`has given up on the events of document ${JSON.stringify(document)}`)
    }
    for (const { document, time } of this.#refused.dropExcess()) {
      warn(`no longer lists document ${JSON.stringify(document)} as refused; replay since ${time} to send its events`)
    }
    const isGone = answer.status === GONE && this.#options.webhookGone !== 'retry'
    if (this.isDisabled || !(isGone || this.#refused.isReceiverLost(moment))) return
    this.#place = { ...this.#place, disabledAt: new Date(moment.nowMs).toISOString() }
    warn(`is disabled, because its receiver ${isGone ? 'responded with 410 Gone' : 'has accepted nothing for days'}`)
  }

  get #name(): string {
    return `the webhook ${this.#webhook.id} of tenant ${JSON.stringify(this.#webhook.tenant)}`
  }

  async #save(): Promise<void> {
    const { book, nowMs } = this.#options
    const { pausedUntilMs } = this.#throttle
    this.#savedMs = nowMs()
    this.#isSaved = true
    try {
      await book.setPlace(this.#webhook.id, {
        ...this.#place,
        position: this.#pending.settledUpTo(this.#place.position),
        refused: this.#refused.all,
        ...(pausedUntilMs > this.#savedMs && { pausedUntilMs }),
      })
    } catch (error) {
      this.#isSaved = false
      throw error
    }
  }
}
