/**
 * The client side of the sync protocol: many documents over one connection, across reconnects. It does no I/O: the
 * transport calls `connected`, `receive` and `disconnected`, and reads the reconnect delay from `retryInMs`.
 */

import { explain } from '@joinery/core/internal'
import { backoffMs, equalJitter } from '../../backoff.ts'
import type { Packer } from '../wire/compression.ts'
import { decodeServerFrame, encodeFrame } from '../wire/frame-codec.ts'
import {
  type Changes,
  type Frame,
  type Goodbye,
  protocolVersion,
  type ServerFrame,
  type Welcome,
} from '../wire/frames.ts'
import { welcomeMsMax } from '../wire/limits.ts'
import type { Link } from '../wire/link.ts'
import { parkKind, wakeKind } from '../wire/parking.ts'
import { type RefusalCode, SessionRefusal } from '../wire/refusal.ts'
import { helloFrames } from './hello.ts'
import { advance, type LinkState } from './link-state.ts'
import { LinkWatch } from './link-watch.ts'
import type { DocumentSession, Followed } from './remote-types.ts'
import type { SyncSessionOptions } from './session-options.ts'
import { RETRY, SubscriptionTable } from './subscription-table.ts'

/**
 * Syncs many documents over one connection. A transport drives it through `connected`, `receive` and `disconnected`.
 */
export class SyncSession implements DocumentSession {
  readonly #options: SyncSessionOptions
  readonly #table: SubscriptionTable
  #state: LinkState = { phase: 'offline' }
  #goodbye: Goodbye | undefined
  #failures = 0
  #watch: LinkWatch | undefined
  /** Whether `list` was sent on this connection. */
  #isListing = false

  constructor(options: SyncSessionOptions) {
    this.#options = options
    this.#table = new SubscriptionTable(this, options, () => this.#state.link)
  }

  /** Whether the current connection has completed its handshake. */
  get online(): boolean {
    return this.welcome !== undefined
  }

  /** Whether the server has parked the connection. The session stays online, and resumes on demand. */
  get isParked(): boolean {
    return this.#state.phase === 'parked'
  }

  /** True from `park` to the next `welcome`. */
  get #isAsleep(): boolean {
    return this.online && this.#state.phase !== 'online'
  }

  /** Why the server ended the last connection. */
  get goodbye(): Goodbye | undefined {
    return this.#goodbye
  }

  /** The server's `welcome` frame on the current connection. */
  get welcome(): Welcome | undefined {
    return this.#state.welcome
  }

  /** The id of the server's store; empty while offline. */
  get storeId(): string {
    return this.welcome?.storeId ?? ''
  }

  /** Present if payloads are compressed. */
  get packer(): Packer | undefined {
    return this.#options.packer
  }

  /** The size of the largest frame that the server accepts; 0 while offline. */
  get frameBytesMax(): number {
    return this.welcome?.frameBytesMax ?? 0
  }

  /** Milliseconds to wait before reconnecting; undefined if reconnecting will not help. */
  get retryInMs(): number | undefined {
    const { random, retry = RETRY } = this.#options
    if (this.#goodbye !== undefined) {
      if (FINAL.has(this.#goodbye.code)) return undefined
      if (this.#goodbye.windowMs > 0) return this.#goodbye.retryAfterMs + random() * this.#goodbye.windowMs
    }
    const waitMs = equalJitter(backoffMs(this.#failures, retry), (bound) => random() * bound)
    return Math.max(this.#goodbye?.retryAfterMs ?? 0, waitMs)
  }

  /** Whether to reconnect near the start of the `windowMs` of the server's `goodbye`, because of unsent edits. */
  get isAwaited(): boolean {
    const isFirst = this.#failures === 1 && this.#goodbye !== undefined && this.#goodbye.windowMs > 0
    return isFirst && [...this.#table.documents].some(({ hasUnsent }) => hasUnsent)
  }

  /** Subscribes to a document on the current connection and all future ones. */
  add(document: Followed): void {
    this.#table.documents.add(document)
    if (this.online) this.#table.subscribe(document)
  }

  /** Unsubscribes from a document, also for later connections. */
  unfollow(document: Followed): void {
    this.#table.documents.delete(document)
    this.#table.leave(document)
  }

  /** Retries a document's refused subscription or changes. */
  retry(document: Followed): void {
    const subscribed = document.retry()
    if (!subscribed && this.online && document.handle === 0) this.#table.subscribe(document)
  }

  /** Starts the handshake on a new connection. */
  connected(link: Link): void {
    this.#state = { phase: 'connecting', link }
    this.#goodbye = undefined
    // Start the watch before sending `hello`, because a link within the process may respond immediately.
    this.#awaitWelcome(link)
    this.#hello()
  }

  #awaitWelcome(link: Link): void {
    // The transport sends an empty frame as the text ping.
    const ping = (): void => (this.#isAsleep ? link.send(new Uint8Array(0)) : this.send({ kind: 'ping', nonce: 0 }))
    this.#watch?.stop()
    this.#watch = new LinkWatch({ link, scheduler: this.#options.scheduler, ping }, welcomeMsMax)
  }

  #wake(): void {
    const { link } = this.#state
    if (!link || !this.isParked) return
    this.#state = advance(this.#state, 'waking')
    this.#awaitWelcome(link)
    Promise.resolve()
      .then(this.#options.onWake)
      .then(() => {
        if (this.#state.link !== link) return
        this.#state = advance(this.#state, 'greeting')
        this.#hello()
      })
      .catch((error: unknown) => {
        this.#options.onFault?.(error)
        link.drop()
      })
  }

  #hello(): void {
    for (const frame of helloFrames(this.#options)) this.send(frame)
  }

  /** Pings the server, and drops the connection if there is no prompt reply. */
  probe(): void {
    if (this.isParked || this.#state.phase === 'online') this.#watch?.probe()
  }

  /** Called when the connection is lost or could not be established. */
  disconnected(): void {
    this.#state = { phase: 'offline' }
    this.#isListing = false
    this.#failures += 1
    this.#watch?.stop()
    this.#table.suspend()
    this.#options.onStatus?.()
  }

  /** Handles a frame from the server. If that fails, reports to `onFault` and closes the connection. */
  receive(bytes: Uint8Array): void {
    if (this.#state.link === undefined) return
    this.#watch?.heard()
    try {
      if (bytes[0] === wakeKind) this.#wake()
      else if (bytes[0] === parkKind || (this.#isAsleep && bytes.length === 0)) this.#parked()
      else this.#take(decodeServerFrame(bytes), bytes.length)
    } catch (error) {
      this.#options.onFault?.(error)
      this.#state.link?.close(1002)
    }
  }

  /** Handles `park`, and the reply to a text ping. */
  #parked(): void {
    if (!this.online) throw new SessionRefusal('malformed', explain('unexpected park frame'))
    if (!this.#isAsleep) this.#state = advance(this.#state, 'parked')
    for (const document of this.#table.documents) document.parked?.()
  }

  #take(frame: ServerFrame, size: number): void {
    switch (frame.kind) {
      case 'welcome':
        this.#greeted(frame)
        break
      case 'goodbye':
        this.#goodbye = withAdvice(frame)
        break
      case 'ping':
        this.send({ kind: 'pong', nonce: frame.nonce })
        break
      case 'pong':
        break
      case 'listed':
        this.#options.onListed?.(frame)
        break
      default:
        this.#table.take(frame, size)
    }
  }

  #greeted(welcome: Welcome): void {
    if (this.#isAsleep) {
      // Only a new connection may change the user or the store.
      if (welcome.subject !== this.welcome?.subject || welcome.storeId !== this.storeId) {
        this.#state.link?.drop()
        return
      }
      this.#table.suspend(true)
      // Wake up only now, so that listeners cannot send frames with the old handles.
      this.#state = advance(this.#state, 'online')
    } else if (this.online) throw new SessionRefusal('malformed', explain('duplicate welcome frame'))
    if (welcome.version !== protocolVersion)
      throw new SessionRefusal('malformed', explain('unexpected protocol version'))
    const asked = this.#options.subject
    const subject = typeof asked === 'function' ? asked(welcome.subject) : asked
    if (typeof subject === 'object') {
      const { link } = this.#state
      void subject.then(() => this.#state.link === link && !this.online && this.#greeted(welcome))
      return
    }
    if (subject !== undefined && welcome.subject && welcome.subject !== subject) {
      const message = `${welcome.subject} is signed in, but this client is for ${subject}`
      this.#goodbye = { kind: 'goodbye', code: 'unauthenticated', message, retryAfterMs: 0, windowMs: 0 }
      this.#state.link?.drop()
      return
    }
    this.#state = advance(this.#state, 'online', welcome)
    this.#failures = 0
    this.#watch?.begin(welcome.heartbeatMs)
    if (this.#isListing) this.send({ kind: 'list' })
    for (const document of this.#table.documents) if (document.followable) this.#table.subscribe(document)
    this.#options.onStatus?.()
  }

  /** Encodes and sends a frame. Without a connection, the frame is dropped. A parked connection wakes instead. */
  send(frame: Frame): void {
    const { kind } = frame
    if (kind === 'list') this.#isListing = this.online
    if (this.#isAsleep && kind !== 'hello') {
      // Resubscribing repeats whatever the frame was for.
      if (kind !== 'auth') this.#wake()
      if (kind !== 'auth' || this.#state.phase !== 'greeting') return
    }
    const bytes = encodeFrame(frame)
    this.#watch?.sent(bytes.length)
    this.#state.link?.send(bytes)
  }

  upload(batch: Omit<Changes, 'kind' | 'payload'>, payload: Uint8Array): void {
    this.#table.uploads.add(batch, payload)
  }

  /** Returns the scheduler's time in milliseconds. */
  nowMs(): number {
    return this.#options.scheduler.nowMs()
  }

  /** Runs a task at the end of the event loop turn. */
  soon(task: () => void): void {
    this.#options.scheduler.soon(task)
  }

  /** Runs a task once after `ms`. Returns a function that cancels it. */
  after(ms: number, task: () => void): () => void {
    return this.#options.scheduler.after(ms, task)
  }
}

/** Refusal codes after which reconnecting will not help. A server of another version may be replaced at any time. */
const FINAL: ReadonlySet<string> = new Set<RefusalCode>(['unauthenticated', 'permission_denied'])

/** Servers before version 11 name their versions, but not what to upgrade. */
function withAdvice(goodbye: Goodbye): Goodbye {
  if (!goodbye.message.startsWith('expected protocol version')) return goodbye
  return {
    ...goodbye,
    message:
      explain(`the server is too old for this client (${goodbye.message}): upgrade the server`) ?? 'upgrade the server',
  }
}
