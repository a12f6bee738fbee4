/** The WebSockets of a Durable Object. They outlive its server: see `docs/protocol/parking.md`. */
import { randomBytes } from 'node:crypto'
import { encodeFrame, kinds } from '@joinery/sync'
import { wakeKind } from '@joinery/sync/internal'
import type { Sessions } from '../http/sessions.ts'
import { HeldEvents } from './sockets/held-events.ts'
import { KeepAlives } from './sockets/keep-alives.ts'
import {
  answerPings,
  closeSocket,
  isOpen,
  type ObjectSocket,
  type SocketState,
  sendTo,
  upgrade,
} from './sockets/platform.ts'
import { type Caller, SocketSession } from './sockets/socket-session.ts'

export type { ObjectSocket, SocketState }

/** A socket that has ignored `wake` for this long is closed instead of staying parked. */
const GREETING_MS_MAX = 30_000
const RECONNECT_WINDOW_MS = 1_000

export class HibernatingSockets {
  readonly #state: SocketState
  readonly #live = new Map<ObjectSocket, SocketSession>()
  /** Outlasts a session, to recognize the keep-alives that cross its `park` frame. */
  readonly #keepAlives = new WeakMap<ObjectSocket, KeepAlives>()
  readonly #held = new HeldEvents()
  #sessions: Sessions | undefined
  /** New sockets that have not authenticated. They neither count as activity nor wake the others. */
  readonly #strangers = new WeakSet<ObjectSocket>()
  /** Undefined while the clients are parked. */
  #wokenMs: number | undefined
  #revision = 0
  #lastActiveMs = 0

  constructor(state: SocketState) {
    this.#state = state
    answerPings(state)
  }

  /** The number of open sockets, parked or not. */
  get size(): number {
    return this.#open().length
  }

  /** When a client last connected, left, or sent anything but a keep-alive or a retry. */
  get lastActiveMs(): number {
    return this.#lastActiveMs
  }

  /** Upgrades a request whose origin has been checked. Requires `attach`. */
  accept(request: Request): Response {
    const name = randomBytes(12).toString('base64url')
    const { socket, response } = upgrade(this.#state, name)
    const remoteAddress = request.headers.get('CF-Connecting-IP') ?? undefined
    this.#strangers.add(socket)
    this.#begin(socket, { name, remoteAddress, request: { url: request.url, headers: [...request.headers] } })
    return response
  }

  attach(sessions: Sessions): void {
    this.#sessions = sessions
  }

  /** Reports that the tenant's data may have changed, which wakes the clients. Requires `attach`. */
  changed(): void {
    this.#revision += 1
    this.#lastActiveMs = Date.now()
    this.#wake()
  }

  /** Wakes the parked sockets. Any others have lost their session in a restart, and must reconnect. */
  #wake(): void {
    if (this.#wokenMs !== undefined) return
    this.#wokenMs = Date.now()
    this.#lastActiveMs = this.#wokenMs
    for (const socket of this.#open()) {
      if (this.#live.has(socket)) continue
      const caller = parkedCaller(socket)
      if (caller === null) askToReconnect(socket)
      else {
        this.#held.expect(caller.name, caller.subscriptions ?? 0)
        sendTo(socket, Uint8Array.of(wakeKind))
      }
    }
  }

  /**
   * Whether a message is a keep-alive that crossed the `park` frame. It must not start the server: with many clients,
   * one is nearly always under way.
   */
  ignores(socket: ObjectSocket, data: ArrayBuffer | string): boolean {
    if (this.#wokenMs !== undefined || this.#live.has(socket) || typeof data === 'string') return false
    if (this.#keepAlives.get(socket)?.take(new Uint8Array(data))) return true
    // What follows may belong to the next session, such as `auth` after `hello`.
    this.#keepAlives.delete(socket)
    return false
  }

  /** Requires `attach`. */
  message(socket: ObjectSocket, data: ArrayBuffer | string): void {
    if (!this.#strangers.has(socket)) this.#wake()
    if (typeof data === 'string') {
      closeSocket(socket, 1003)
      this.#live.get(socket)?.end()
      return
    }
    const bytes = new Uint8Array(data)
    const session = this.#live.get(socket) ?? (bytes[0] === kinds.hello ? this.#resume(socket) : undefined)
    // Frames before `hello` belong to the parked session. The client repeats what matters.
    if (session === undefined) return
    if (!this.#keepAlives.get(socket)?.take(bytes) && !session.retries.received(bytes)) this.#active(socket)
    session.receive(bytes)
  }

  closed(socket: ObjectSocket): void {
    if (!this.#strangers.has(socket)) this.#wake()
    this.#live.get(socket)?.end()
    closeSocket(socket, 1000)
  }

  /**
   * Parks all sessions and detaches. Returns false and changes nothing if one is too old, busy, or not on a socket. If
   * a refusal is out of date, wakes them again, which makes the clients retry, and also returns false.
   */
  park(): boolean {
    if (this.#sessions === undefined) return true
    const open = this.#sessions.open().map(({ session }) => session)
    if (open.length > this.#live.size || !this.#held.isIdle) return false
    if (!open.every((session) => session.prepareToPark())) return false
    if (this.#wokenMs !== undefined && Date.now() - this.#wokenMs >= GREETING_MS_MAX) {
      for (const socket of this.#open()) if (!this.#live.has(socket)) askToReconnect(socket)
    }
    const subscriptions = new Map(open.map(({ name, followed }) => [name, followed.length]))
    const sessions = this.#sessions
    const isRetryDue = [...this.#live.values()].some(({ retries }) => retries.isDue)
    // All are parked before any ends, so that no client is told that the others have left.
    for (const session of this.#live.values()) session.park(subscriptions.get(session.name) ?? 0)
    this.#detach()
    if (!isRetryDue) return true
    this.attach(sessions)
    this.#wake()
    return false
  }

  /** Asks all clients to reconnect at a random time within `windowMs`, and detaches. */
  closeAll(windowMs?: number): void {
    for (const socket of this.#open()) askToReconnect(socket, windowMs)
    this.#detach()
  }

  #detach(): void {
    for (const session of this.#live.values()) session.end()
    this.#held.release()
    this.#sessions = undefined
    this.#wokenMs = undefined
  }

  #active(socket: ObjectSocket): void {
    if (!this.#strangers.has(socket)) this.#lastActiveMs = Date.now()
  }

  #sent(socket: ObjectSocket, kind: number | undefined): void {
    if (kind === kinds.ack) this.changed()
    else if (kind === kinds.welcome) {
      this.#strangers.delete(socket)
      this.#active(socket)
      this.#wake()
    }
  }

  #open(): ObjectSocket[] {
    return this.#state.getWebSockets().filter(isOpen)
  }

  #resume(socket: ObjectSocket): SocketSession | undefined {
    const caller = parkedCaller(socket)
    if (caller === null || !isOpen(socket)) return undefined
    socket.serializeAttachment(null)
    return this.#begin(socket, caller)
  }

  #begin(socket: ObjectSocket, caller: Caller): SocketSession {
    if (this.#sessions === undefined) throw new Error('expected attach() before the first session')
    const onEnd = (): void => {
      this.#live.delete(socket)
      this.#active(socket)
    }
    const session = new SocketSession({
      socket,
      caller,
      sessions: this.#sessions,
      held: this.#held,
      revision: () => this.#revision,
      onSent: (kind) => this.#sent(socket, kind),
      onEnd,
    })
    this.#live.set(socket, session)
    this.#keepAlives.set(socket, new KeepAlives())
    return session
  }
}

function parkedCaller(socket: ObjectSocket): Caller | null {
  return (socket.deserializeAttachment() ?? null) as Caller | null
}

function askToReconnect(socket: ObjectSocket, windowMs = RECONNECT_WINDOW_MS): void {
  const retry = { retryAfterMs: 0, windowMs }
  sendTo(socket, encodeFrame({ kind: 'goodbye', code: 'shutting_down', message: 'server restarting', ...retry }))
  closeSocket(socket, 1001)
}
