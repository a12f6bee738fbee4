/** Serves the signalling channel to one subscription. */
import { createHash } from 'node:crypto'
import { encodeUtf8 } from '@joinery/core'
import type { DocumentKey, Principal, RefusalCode, Scheduler } from '@joinery/sync'
import type { ExtensionSubscriber, LeaveReason, ServedExtension, SignallingMessage } from '@joinery/sync/internal'
import { iceServersFor, type WebRtcOptions } from './ice.ts'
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
  #hasJoined = false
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
    if (request?.kind === 'join' && !this.#hasJoined) this.#join(request.secret)
    else if (request?.kind === 'signal') this.#signal(request.to, request.data)
    else if (request?.kind === 'leave') this.ended(undefined)
  }

  accessChanged(): void {
    this.#list()
  }

  ended(code: RefusalCode | undefined): void {
    if (this.#page === undefined) return
    this.#page = undefined
    this.#cancelRenewal?.()
    this.#context.rooms.remove(this.#key, this.#subscriber.session, (code && REASONS[code]) ?? 'gone')
  }

  #join(secret: string): void {
    const { rooms, webrtc } = this.#context
    this.#hasJoined = true
    if (webrtc === false) this.#refuse('permission_denied', 'WebRTC is turned off on this server')
    else if (rooms.isFull(this.#key)) this.#refuse('rate_limited', `at most ${pagesMax} pages per document use WebRTC`)
    else {
      const page = pageIdOf(this.#subscriber.principal, secret)
      this.#page = page
      this.#sendIce(page, webrtc)
      this.#send({ kind: 'joined', page })
      this.#list()
    }
  }

  #list(): void {
    if (this.#page === undefined) return
    const { session, principal } = this.#subscriber
    const { node, subject = '' } = principal
    const { role, fields } = this.#subscriber.access()
    const listed = { page: this.#page, session, node, subject, access: { role, fields } }
    this.#context.rooms.set(this.#key, { listed, send: (message) => this.#send(message) })
  }

  #sendIce(page: string, webrtc: WebRtcOptions): void {
    const { scheduler, nowMs } = this.#context
    if (webrtc.turnSecret) this.#cancelRenewal = scheduler.after(turnPasswordMs / 2, () => this.#sendIce(page, webrtc))
    this.#send({ kind: 'ice', servers: iceServersFor(page, webrtc, nowMs()) })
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
