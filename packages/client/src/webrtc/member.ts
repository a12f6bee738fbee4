/** Another page in one document: decides whether its role is valid, and runs the exchange while it is. */
import type { Dot, VersionVector } from '@joinery/core'
import type { ListedPage } from '@joinery/sync/internal'
import { includesRole } from '@joinery/sync/internal/device'
import type { PeerState } from '../presence/presence-state.ts'
import { Exchange, type ExchangeOwner } from './exchange.ts'
import type { Message } from './messages.ts'
import type { Peer, PeerDocument, Route } from './peer.ts'
import { ABSENT } from './presence.ts'

export interface MemberOwner extends ExchangeOwner {
  routeTo(page: string): Route | undefined
  schedule(): void
  /** Whether the document has later changes by anybody but its pages. A change of its grants is one. */
  wasChangedOutside(since: VersionVector): boolean
}

export class Member implements PeerDocument {
  readonly peer: Peer
  listed: ListedPage
  readonly #owner: MemberOwner
  #exchange: Exchange | undefined
  /** Since when a revocation could go unnoticed, because one of the two pages is not subscribed. */
  #unconfirmedMs: number | undefined
  /** The document's version at that time. */
  #unconfirmedAt: VersionVector | undefined
  /** Set while the server is reachable but does not list the page. Nothing is exchanged meanwhile. */
  #cancelPause: (() => void) | undefined
  #cancelExpiry: (() => void) | undefined
  /** Held during a pause, because the page would not get the changes that replace the withdrawn ones. */
  readonly #withdrawals: (readonly Dot[])[] = []
  #isAbsent = false
  #isOverdue = false

  constructor(listed: ListedPage, peer: Peer, owner: MemberOwner) {
    this.listed = listed
    this.peer = peer
    this.#owner = owner
    peer.add(this)
  }

  get route(): Route | undefined {
    return this.#unconfirmedMs === undefined ? this.#owner.routeTo(this.listed.page) : undefined
  }

  /** Whether only a new listing could make the page usable again. */
  get isOver(): boolean {
    if (this.#unconfirmedMs === undefined) return false
    // Timers stop while a device sleeps, and its clock can be set back, so either one ends the role.
    const isExpired = this.#isOverdue || this.#nowMs() - this.#unconfirmedMs >= this.#owner.limits.roleMsMax
    return isExpired || this.peer.link === undefined || this.#exchange?.hasLeft === true
  }

  get presence(): PeerState | undefined {
    const { session, node, access } = this.listed
    const state = this.peer.link?.isStalled ? undefined : this.#exchange?.presence
    const isShown = state !== undefined && !this.#isAbsent && includesRole(access.role, 'commenter')
    return isShown ? { session, node, state, isDirect: true } : undefined
  }

  confirm(listed: ListedPage): void {
    if (this.#unconfirmedMs !== undefined) this.peer.abandonOffer()
    this.listed = listed
    this.#unconfirmedMs = undefined
    this.#isOverdue = false
    this.#cancelExpiry?.()
    this.#resume()
    this.peer.connect()
  }

  /** Starts the time for which the last role is trusted. */
  unconfirm(): void {
    if (this.#unconfirmedMs !== undefined) return
    this.#unconfirmedMs = this.#nowMs()
    this.#unconfirmedAt = this.#owner.document.version()
    this.#cancelExpiry = this.#after(this.#owner.limits.roleMsMax, () => {
      this.#isOverdue = true
    })
  }

  pause(): void {
    this.unconfirm()
    this.#cancelPause ??= this.#after(this.#owner.limits.graceMs, () => {
      this.#isAbsent = true
    })
  }

  /** Continues on the last role, and asks for what the server can no longer deliver. */
  onOffline(): void {
    // The page left before this outage, so it may have been revoked without a report.
    const since = this.#cancelPause && this.#unconfirmedAt
    if (this.#isAbsent || (since && this.#owner.wasChangedOutside(since))) return
    this.#resume()
    this.#exchange?.restart()
  }

  onLink(): void {
    this.#owner.schedule()
  }

  receive(document: string, message: Message): void {
    if (document !== this.#owner.document.options.id) return
    this.#currentExchange()?.receive(message, this.listed)
    this.#owner.schedule()
  }

  advance(presence: Uint8Array | undefined): void {
    const exchange = this.#currentExchange()
    if (this.#cancelPause === undefined) {
      exchange?.advance(this.listed)
      if (presence) exchange?.present(presence)
    } else if (this.#isAbsent && presence) exchange?.present(ABSENT)
  }

  withdraw(from: readonly Dot[]): void {
    if (this.#cancelPause === undefined) this.#exchange?.withdraw(from)
    else this.#withdrawals.push(from)
  }

  close(): void {
    this.#cancelExpiry?.()
    this.#cancelPause?.()
    this.#exchange?.leave()
    this.peer.remove(this)
  }

  #resume(): void {
    this.#cancelPause?.()
    this.#cancelPause = undefined
    this.#isAbsent = false
    for (const from of this.#withdrawals.splice(0)) this.withdraw(from)
  }

  #currentExchange(): Exchange | undefined {
    const link = this.peer.link?.isOpen ? this.peer.link : undefined
    if (this.#exchange?.channel !== link) this.#exchange = link && new Exchange(this.#owner, link)
    return this.#exchange
  }

  #nowMs(): number {
    return this.#owner.document.options.context.host.nowMs()
  }

  #after(delayMs: number, run: () => void): () => void {
    return this.#owner.document.options.context.host.setTimer(delayMs, () => {
      run()
      this.#owner.schedule()
    })
  }
}
