/**
 * The server side of HTTP long-polling connections; see `http-link.ts`. Frames are queued, and count towards
 * `waitingBytes`, until the client polls. A client that stops polling is thus treated like one that stops reading.
 */
import type { Link, LinkClose, Scheduler } from '@joinery/sync'
import { framedBytes, joinFrames, splitFrames } from './framing.ts'
import { bodyBytesMax, closeMsMax, linkIdleMsMax } from './limits.ts'
import type { LinkEvents } from './websocket-server.ts'

/** @typeParam E the event handlers of a connection, plus any state that the host attaches to it. */
export interface HttpLinksOptions<E extends LinkEvents = LinkEvents> {
  /** Generates an unguessable connection name. */
  readonly newName: () => string
  readonly scheduler: Scheduler
  readonly frameBytesMax: number
  /** Maximum number of long-polling connections. They do not keep a socket open, so socket limits do not apply. */
  readonly linksMax: number
  readonly onConnection: (link: Link) => E
}

/** The registry of open HTTP long-polling connections. */
export class HttpLinks<E extends LinkEvents = LinkEvents> {
  readonly #options: HttpLinksOptions<E>
  readonly #links = new Map<string, HttpLinkEnd<E>>()

  constructor(options: HttpLinksOptions<E>) {
    this.#options = options
  }

  get size(): number {
    return this.#links.size
  }

  get all(): Iterable<HttpLinkEnd<E>> {
    return this.#links.values()
  }

  /** Opens a connection, or returns undefined if `linksMax` is reached. */
  open(): HttpLinkEnd<E> | undefined {
    if (this.#links.size >= this.#options.linksMax) return undefined
    const name = this.#options.newName()
    const link = new HttpLinkEnd(name, this.#options, () => this.#links.delete(name))
    this.#links.set(name, link)
    return link
  }

  /** Returns the connection with this name, or undefined if it is unknown or closed. */
  find(name: string): HttpLinkEnd<E> | undefined {
    return this.#links.get(name)
  }

  /** Drops all connections immediately. */
  terminate(): void {
    for (const link of [...this.#links.values()]) link.drop()
  }
}

export class HttpLinkEnd<E extends LinkEvents = LinkEvents> implements Link {
  readonly name: string
  readonly events: E
  waitingBytes = 0
  readonly #options: HttpLinksOptions<E>
  readonly #forget: () => void
  #queue: Uint8Array[] = []
  #cancelIdle: () => void = () => {}
  /** Completes the pending long-poll request, if there is one. */
  #wake: (() => void) | undefined
  #closing = false
  #gone = false
  /** Sequence numbers of the last GET (`asked`) and the last POST (`brought`). */
  readonly #turns = { asked: 0, brought: 0 }

  constructor(name: string, options: HttpLinksOptions<E>, forget: () => void) {
    this.name = name
    this.#options = options
    this.#forget = forget
    this.events = options.onConnection(this)
    this.#watchIdle()
  }

  send(frame: Uint8Array): void {
    if (this.#closing || this.#gone) return
    this.#queue.push(frame)
    this.waitingBytes += frame.length
    this.#wake?.()
  }

  close(_code: LinkClose): void {
    if (this.#closing || this.#gone) return
    this.#closing = true
    this.#wake?.()
    this.#cancelIdle()
    this.#cancelIdle = this.#options.scheduler.after(closeMsMax, () => this.drop())
  }

  drop(): void {
    if (this.#gone) return
    this.#gone = true
    this.#cancelIdle()
    this.#forget()
    this.#queue = []
    this.waitingBytes = 0
    this.#wake?.()
    // Defer the `closed` event, so that its handler does not re-enter the caller.
    this.#options.scheduler.soon(() => this.events.closed())
  }

  /**
   * Returns whether a request has the expected sequence number, and drops the connection if not. A repeated request
   * means that its response was lost, possibly with frames in it.
   */
  isNext(kind: 'asked' | 'brought', turn: number): boolean {
    if (turn !== this.#turns[kind] + 1) {
      this.drop()
      return false
    }
    this.#turns[kind] = turn
    return true
  }

  /** Processes a POST body. If it is malformed, drops the connection and returns false. */
  receive(body: Uint8Array): boolean {
    const framed = splitFrames(body, this.#options.frameBytesMax)
    if (framed === undefined) {
      this.drop()
      return false
    }
    this.#watchIdle()
    for (const frame of framed.frames) {
      if (this.#closing || this.#gone) break
      this.events.receive(frame)
    }
    return true
  }

  /**
   * Waits for frames and resolves to a response body containing them. The body is empty after `waitMs` or on abort. A
   * new poll completes any pending poll with an empty body, since the client has abandoned the earlier request.
   */
  async take(waitMs: number, gone: AbortSignal): Promise<Uint8Array<ArrayBuffer>> {
    this.#wake?.()
    if (this.#queue.length === 0 && !this.#closing && !this.#gone) await this.#frames(waitMs, gone)
    this.#watchIdle()
    if (gone.aborted) return joinFrames([])
    const frames = this.#takeSome()
    const ended = this.#gone || (this.#closing && this.#queue.length === 0)
    if (ended) this.drop()
    else if (frames.length > 0 && this.#queue.length === 0) this.#options.scheduler.soon(() => this.events.drained())
    return joinFrames(frames, ended)
  }

  #takeSome(): Uint8Array[] {
    let bytes = 0
    let count = 0
    for (const frame of this.#queue) {
      bytes += framedBytes(frame)
      if (count > 0 && bytes > bodyBytesMax) break
      count += 1
      this.waitingBytes -= frame.length
    }
    return this.#queue.splice(0, count)
  }

  #frames(waitMs: number, gone: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      // A client with a waiting request is not idle.
      this.#cancelIdle()
      const wake = (): void => {
        cancel()
        gone.removeEventListener('abort', wake)
        if (this.#wake === wake) this.#wake = undefined
        resolve()
      }
      const cancel = this.#options.scheduler.after(waitMs, wake)
      gone.addEventListener('abort', wake)
      this.#wake = wake
    })
  }

  /** Ends the connection of a client that sends no more requests. */
  #watchIdle(): void {
    if (this.#closing || this.#gone || this.#wake !== undefined) return
    this.#cancelIdle()
    this.#cancelIdle = this.#options.scheduler.after(linkIdleMsMax, () => this.drop())
  }
}
