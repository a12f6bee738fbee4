/** Handles the one-off events that one connection sends and receives. */
import { encodeUtf8 } from '@joinery/core'
import type { Broadcast, SentEvent } from '../wire/event-frames.ts'
import type { Frame } from '../wire/frames.ts'
import { eventsBurstMax, eventsPerSecondMax, type SessionLimits, textBytesMax } from '../wire/limits.ts'
import type { Scheduler } from '../wire/link.ts'
import { SessionRefusal } from '../wire/refusal.ts'
import type { Principal } from './ports.ts'
import { PresenceBoard } from './presence-board.ts'
import { TokenBucket } from './token-bucket.ts'

export interface SessionEventsOwner {
  readonly name: string
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly waitingBytes: number
  send(frame: Frame): void
}

/** The subscribed document in which an event is broadcast. */
export interface Audience {
  readonly board: PresenceBoard
  /** Whether the client's role allows it to publish presence and events. */
  readonly isVisible: boolean
}

export class SessionEvents {
  readonly #owner: SessionEventsOwner
  readonly #rate: TokenBucket

  constructor(owner: SessionEventsOwner) {
    this.#owner = owner
    this.#rate = new TokenBucket(eventsPerSecondMax, eventsBurstMax, owner.scheduler.nowMs())
  }

  /** Forwards an event and reports the outcome to its sender. A refusal does not close the connection. */
  broadcast({ handle, id, payload }: Broadcast, { node, subject = '' }: Principal, audience?: Audience): void {
    const owner = this.#owner
    // Omit an overlong subject, which would make the frame malformed for every recipient.
    const who = encodeUtf8(subject).length > textBytesMax ? '' : subject
    const event = { session: owner.name, node, who, payload }
    const refusal = this.#pass(event, audience)
    if (refusal === undefined) owner.send({ kind: 'event', handle, id, ...event })
    else {
      const { code, message, retryAfterMs } = refusal
      owner.send({ kind: 'dropped', handle, id, code, message, retryAfterMs })
    }
  }

  /** Delivers another client's event, or drops it if the socket's buffer is full. */
  deliver(handle: number, event: SentEvent): void {
    const owner = this.#owner
    if (owner.waitingBytes <= owner.limits.socketBytesMax) owner.send({ kind: 'event', handle, id: '', ...event })
  }

  #pass(event: SentEvent, audience: Audience | undefined): SessionRefusal | undefined {
    const { limits, scheduler } = this.#owner
    const { length } = event.payload
    if (audience === undefined) return new SessionRefusal('unavailable', 'the document is not open on this connection')
    if (!audience.isVisible) return new SessionRefusal('permission_denied', 'events require the commenter role')
    if (length > limits.presenceBytesMax) {
      return new SessionRefusal(
        'payload_too_large',
        `an event must be at most ${limits.presenceBytesMax} bytes, got ${length}`,
      )
    }
    return (
      tooMany(this.#rate.take(scheduler.nowMs()), `more than ${eventsPerSecondMax} events sent per second`) ??
      tooMany(PresenceBoard.broadcast(audience.board, event), 'too many events in this document: send them less often')
    )
  }
}

function tooMany(retryAfterMs: number, message: string): SessionRefusal | undefined {
  return retryAfterMs > 0 ? new SessionRefusal('rate_limited', message, { retryAfterMs }) : undefined
}
