/** One session on a socket. A socket has a new one, with the same name, each time it wakes. */
import { kinds, type Link, sessionLimits } from '@joinery/sync'
import { parkKind } from '@joinery/sync/internal'
import type { SessionEvents, Sessions } from '../../http/sessions.ts'
import type { HeldEvents } from './held-events.ts'
import { peekFrame } from './keep-alives.ts'
import { closeSocket, type ObjectSocket, sendTo } from './platform.ts'
import { Receipts } from './receipts.ts'
import { Retries } from './retries.ts'

/** What is known of a connection. It is the socket's attachment while the socket is parked. */
export interface Caller {
  readonly name: string
  readonly remoteAddress: string | undefined
  /** The upgrade request. Parking keeps it only if authentication has read it. */
  readonly request: { readonly url: string; readonly headers: [string, string][] } | undefined
  /** The number of subscriptions when it was parked; undefined for a new connection. */
  readonly subscriptions?: number
}

interface SocketSessionOptions {
  readonly socket: ObjectSocket
  readonly caller: Caller
  readonly sessions: Sessions
  readonly held: HeldEvents
  readonly revision: () => number
  readonly onSent: (kind: number | undefined) => void
  readonly onEnd: () => void
}

/** Larger events are refused anyway, so they are not held. */
const HELD_BYTES_MAX = 2 * sessionLimits.presenceBytesMax

export class SocketSession implements Link {
  readonly retries: Retries
  readonly #options: SocketSessionOptions
  readonly #events: SessionEvents
  readonly #receipts = new Receipts()
  #needsRequest = false
  #isParked = false
  #hasEnded = false

  constructor(options: SocketSessionOptions) {
    const { name, remoteAddress, request } = options.caller
    this.#options = options
    this.retries = new Retries(options.revision)
    this.#events = options.sessions.accept(this, name)
    this.#events.sentBy({
      remoteAddress,
      request: () => {
        this.#needsRequest = true
        return new Request(request?.url ?? 'http://localhost', { headers: request?.headers ?? [] })
      },
    })
  }

  get name(): string {
    return this.#options.caller.name
  }

  get waitingBytes(): number {
    return this.#receipts.waitingBytes
  }

  receive(bytes: Uint8Array): void {
    const deliver = (): void => this.#events.receive(bytes)
    if (bytes[0] === kinds.broadcast && bytes.length <= HELD_BYTES_MAX) this.#options.held.add(deliver)
    else deliver()
    const frame = bytes[0] === kinds.pong ? peekFrame(bytes) : undefined
    if (frame?.kind === 'pong' && this.#receipts.confirm(frame.nonce)) this.#events.drained()
  }

  send(frame: Uint8Array): void {
    const { socket, held } = this.#options
    if (this.#isParked || (frame[0] === kinds.goodbye && this.#mayHaveNewerCookies)) return
    sendTo(socket, frame)
    const ping = this.#receipts.sent(frame.length)
    if (ping !== undefined) sendTo(socket, ping)
    if (frame[0] === kinds.synced) held.synced(this.name)
    this.retries.sent(frame)
    if (!this.#hasEnded) this.#options.onSent(frame[0])
  }

  /** A refusal of the saved request must not be final. Without `goodbye`, the client reconnects. */
  get #mayHaveNewerCookies(): boolean {
    return this.#needsRequest && this.#options.caller.subscriptions !== undefined && this.#events.tenant === undefined
  }

  close(code: number): void {
    closeSocket(this.#options.socket, code)
    // The close event needs a reply from the client, which may never come.
    queueMicrotask(() => this.end())
  }

  drop(): void {
    this.close(1001)
  }

  /** Tells the client that it is parked. Nothing is sent after that. */
  park(subscriptions: number): void {
    const { socket, caller } = this.#options
    try {
      socket.serializeAttachment({ ...caller, subscriptions, request: this.#needsRequest ? caller.request : undefined })
    } catch {
      // The headers exceed the size of an attachment. Without one, the client is asked to reconnect on waking.
      socket.serializeAttachment(null)
    }
    sendTo(socket, Uint8Array.of(parkKind))
    this.#isParked = true
  }

  end(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#events.closed()
    this.#options.onEnd()
  }
}
