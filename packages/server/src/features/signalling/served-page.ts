/** Serves the signalling channel to one subscription. */
import { createHash } from 'node:crypto'
import { encodeUtf8 } from '@joinery/core'
import type { DocumentKey, Principal, RefusalCode, Scheduler } from '@joinery/sync'
import type { ExtensionSubscriber, LeaveReason, ServedExtension, SignallingMessage } from '@joinery/sync/internal'
import { iceServersFor, type WebRtcOptions } from './ice.ts'
import type { Issued, IssuedServers } from './issued-servers.ts'
import { signallingLimits } from './limits.ts'
import { readRequest } from './request.ts'
import type { Rooms } from './rooms.ts'
import type { SignalRates } from './signal-rates.ts'

interface SignallingContext {
  readonly rooms: Rooms
  readonly rates: SignalRates
  readonly scheduler: Scheduler
  readonly nowMs: () => number
  readonly webrtc: WebRtcOptions | false
  readonly issued: IssuedServers | undefined
}

const { pagesMax, requestBytesMax, signalsPerSecondMax, turnPasswordMs } = signallingLimits
const PAGE_ID_BYTES = 16
const REASONS: Partial<Record<RefusalCode, LeaveReason>> = {
  permission_denied: 'revoked',
  unauthenticated: 'unauthenticated',
}

export class ServedPage implements ServedExtension {
  readonly #context: SignallingContext
  readonly #subscriber: ExtensionSubscriber
  readonly #key: DocumentKey
  /** A subscription joins once, so the rate limit of subscriptions also bounds the changes of the list. */
  #state: 'new' | 'joined' | 'ended' = 'new'
  /** Set while the page is listed. */
  #page: string | undefined
  #cancelRenewal: (() => void) | undefined

  constructor(subscriber: ExtensionSubscriber, context: SignallingContext) {
    this.#context = context
    this.#subscriber = subscriber
    this.#key = { tenant: subscriber.principal.tenant, id: subscriber.subscription.request.id }
  }

  receive(payload: Uint8Array): void {
    if (payload.length > requestBytesMax) {
      this.#refuse('payload_too_large', `a signalling request must be at most ${requestBytesMax} bytes`)
      return
    }
    const request = readRequest(payload)
    if (request?.kind === 'join' && this.#state === 'new') this.#join(request.secret)
    else if (request?.kind === 'signal') this.#signal(request.to, request.data)
    else if (request?.kind === 'leave') this.ended(undefined)
  }

  accessChanged(): void {
    this.#list()
  }

  ended(code: RefusalCode | undefined): void {
    if (this.#state === 'joined') this.#state = 'ended'
    if (this.#page === undefined) return
    this.#page = undefined
    this.#cancelRenewal?.()
    this.#context.rooms.remove(this.#key, this.#subscriber.session, (code && REASONS[code]) ?? 'gone')
  }

  #join(secret: string): void {
    const { webrtc } = this.#context
    this.#state = 'joined'
    const page = pageIdOf(this.#subscriber.principal, secret)
    if (webrtc === false) this.#refuse('permission_denied', 'WebRTC is turned off on this server')
    else this.#withIssued((issued) => this.#enter(page, webrtc, issued))
  }

  /** Calls `use` with the device's issued servers, unless the page has left by then. Without an issuer, at once. */
  #withIssued(use: (issued?: Issued) => void): void {
    const issuing = this.#context.issued?.of(pageIdOf(this.#subscriber.principal, ''))
    if (issuing === undefined) use()
    else void issuing.then((issued) => this.#state === 'joined' && use(issued))
  }

  #enter(page: string, webrtc: WebRtcOptions, issued: Issued | undefined): void {
    if (this.#context.rooms.isFull(this.#key)) {
      this.#refuse('rate_limited', `at most ${pagesMax} pages per document use WebRTC`)
      return
    }
    this.#page = page
    this.#sendIce(page, webrtc, issued)
    this.#send({ kind: 'joined', page })
    this.#list()
  }

  #list(): void {
    if (this.#page === undefined) return
    const { session, principal } = this.#subscriber
    const { node, subject = '' } = principal
    const { role, fields } = this.#subscriber.access()
    const listed = { page: this.#page, session, node, subject, access: { role, fields } }
    this.#context.rooms.set(this.#key, { listed, send: (message) => this.#send(message) })
  }

  #sendIce(page: string, webrtc: WebRtcOptions, issued: Issued | undefined): void {
    const { scheduler, nowMs } = this.#context
    const servers = issued?.servers ?? []
    const renew = (): void =>
      // If the renewal has failed, the earlier servers are still valid for a while.
      this.#withIssued((next) => this.#sendIce(page, webrtc, next?.servers.length === 0 ? { ...next, servers } : next))
    const renewMs = issued ? issued.renewAtMs - scheduler.nowMs() : turnPasswordMs / 2
    if (issued || webrtc.turnSecret) this.#cancelRenewal = scheduler.after(renewMs, renew)
    this.#send({ kind: 'ice', servers: [...iceServersFor(page, webrtc, nowMs()), ...servers] })
  }

  #signal(to: string, data: string): void {
    const { rooms, rates } = this.#context
    const from = this.#page
    if (from === undefined) this.#refuse('permission_denied', 'join before sending signals')
    else if (rates.admits(this.#subscriber.session)) rooms.signal(this.#key, { kind: 'signal', from, to, data })
    else this.#refuse('rate_limited', `more than ${signalsPerSecondMax} signals sent per second`)
  }

  #refuse(code: RefusalCode, message: string): void {
    this.#send({ kind: 'refused', code, message })
  }

  /** A slow client may miss signals, but never a change of roles. */
  #send(message: SignallingMessage): void {
    if (message.kind === 'signal' && this.#subscriber.isCongested()) return
    this.#subscriber.send(encodeUtf8(JSON.stringify(message)))
  }
}

/** Every server derives the same id, and no other page can claim it. */
function pageIdOf({ tenant, node, subject }: Principal, secret: string): string {
  const hash = createHash('sha256').update(JSON.stringify([tenant, node, subject ?? '', secret]))
  return hash.digest().toString('base64url', 0, PAGE_ID_BYTES)
}
