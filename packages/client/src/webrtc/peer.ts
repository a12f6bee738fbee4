/** Another page, over all documents: negotiates one connection to it, and tries again after failures. */
import type { Host } from '@joinery/http-client/common'
import { backoffMs } from '@joinery/sync/backoff'
import type { IceServer, ListedPage } from '@joinery/sync/internal'
import type { WebRtcLimits } from './limits.ts'
import { Link, type Signal } from './link.ts'
import type { Message } from './messages.ts'
import type { ConnectedPage } from './types.ts'

/** The way to a page through the server. */
export interface Route {
  readonly iceServers: IceServer[]
  send(data: string): void
}

/** A document that both pages have open. */
export interface PeerDocument {
  /** Undefined unless the server lists the page. */
  readonly route: Route | undefined
  receive(document: string, message: Message): void
  /** Called when the link opens, drains, stalls or closes. */
  onLink(): void
}

export interface PeerOwner {
  readonly host: Host
  readonly limits: WebRtcLimits
  readonly hasRoom: boolean
  createConnection(iceServers: IceServer[]): RTCPeerConnection
  /** Called when a link opens or closes. */
  onLink(isOpen: boolean): void
  /** Called when the page reports that it has reached the server. */
  onOnline(): void
  onError(error: unknown): void
  onUnused(peer: Peer): void
}

export class Peer {
  readonly description: ConnectedPage
  link: Link | undefined
  readonly #owner: PeerOwner
  /** The page with the smaller id makes the offers. */
  readonly #isOfferer: boolean
  readonly #documents = new Set<PeerDocument>()
  /** Identifies the current link in signals. */
  #attempt: unknown
  #attemptMs = -Infinity
  #failures = 0
  #cancelRetry: (() => void) | undefined
  #cancelIdle: (() => void) | undefined

  constructor(self: string, { page, node, subject }: ListedPage, owner: PeerOwner) {
    this.description = { node, who: subject || undefined }
    this.#isOfferer = self < page
    this.#owner = owner
  }

  add(document: PeerDocument): void {
    this.#cancelIdle?.()
    this.#documents.add(document)
  }

  remove(document: PeerDocument): void {
    const owner = this.#owner
    if (!this.#documents.delete(document) || this.#documents.size > 0) return
    if (this.link === undefined) owner.onUnused(this)
    else this.#cancelIdle = owner.host.setTimer(owner.limits.graceMs, () => owner.onUnused(this))
  }

  /** Makes an offer, if one is due. */
  connect(): void {
    if (!this.#isOfferer || this.link || this.#cancelRetry || !this.#owner.hasRoom) return
    this.#begin(this.#owner.host.nowMs())?.offer()
  }

  /** Ends an unfinished negotiation, so that it is retried. Signals are lost while a page subscribes again. */
  abandonOffer(): void {
    if (this.#isOfferer && this.link?.hasOpened === false) this.link.close()
  }

  onSignal(data: string): void {
    try {
      const { attempt, ...signal } = JSON.parse(data) as Signal & { readonly attempt: unknown }
      if (signal.type === 'offer') this.#answer(attempt, signal)
      else if (attempt === this.#attempt) this.link?.take(signal)
    } catch (error) {
      this.#owner.onError(error)
    }
  }

  close(): void {
    this.#documents.clear()
    this.link?.close()
    this.#cancelRetry?.()
    this.#cancelIdle?.()
  }

  get #route(): Route | undefined {
    for (const { route } of this.#documents) if (route) return route
    return undefined
  }

  #answer(attempt: unknown, offer: Signal): void {
    const owner = this.#owner
    if (this.#isOfferer || typeof attempt !== 'number') return
    // Browsers limit how many connections a page creates, so another page must not be able to use them up.
    const isTooSoon = Math.abs(owner.host.nowMs() - this.#attemptMs) < owner.limits.retryMsMin / 2
    this.link?.close()
    if (owner.hasRoom && !isTooSoon) this.#begin(attempt)?.take(offer)
    else this.#signal(attempt, { type: 'busy' })
  }

  #begin(attempt: number): Link | undefined {
    const owner = this.#owner
    const route = this.#route
    if (route === undefined) return undefined
    this.#attempt = attempt
    this.#attemptMs = owner.host.nowMs()
    try {
      this.link = new Link(owner.createConnection(route.iceServers), {
        host: owner.host,
        connectMsMax: owner.limits.connectMsMax,
        signal: (signal) => this.#signal(attempt, signal),
        onOpen: () => this.#opened(),
        onFlow: () => this.#wakeDocuments(),
        onMessage: (id, message) => this.#receive(id, message),
        onError: (error) => owner.onError(error),
        onClose: () => this.#closed(),
      })
    } catch (error) {
      owner.onError(error)
      this.#retryLater()
    }
    return this.link
  }

  #signal(attempt: number, signal: Signal): void {
    this.#route?.send(JSON.stringify({ attempt, ...signal }))
  }

  #receive(id: string, message: Message): void {
    if (message.kind === 'online') this.#owner.onOnline()
    else for (const document of this.#documents) document.receive(id, message)
  }

  #opened(): void {
    this.#wakeDocuments()
    this.#owner.onLink(true)
  }

  #closed(): void {
    const { host, limits } = this.#owner
    // Only a link that has lasted resets the backoff, since one may also fail right after opening.
    if (this.link?.hasOpened && host.nowMs() - this.#attemptMs > limits.graceMs) this.#failures = 0
    this.link = undefined
    this.#retryLater()
    this.#wakeDocuments()
    this.#owner.onLink(false)
  }

  #wakeDocuments(): void {
    for (const document of this.#documents) document.onLink()
  }

  #retryLater(): void {
    const { host, limits } = this.#owner
    if (!this.#isOfferer) return
    const delayMs = backoffMs(this.#failures, { minMs: limits.retryMsMin, maxMs: limits.retryMsMax })
    this.#failures += 1
    this.#cancelRetry = host.setTimer(delayMs, () => {
      this.#cancelRetry = undefined
      this.connect()
    })
  }
}
