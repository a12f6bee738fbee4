/**
 * The server side of one connection: performs the handshake and serves many documents with flow control. It does no
 * I/O: frames arrive through `receive` and leave through the link, and time comes from the scheduler.
 */

import { StoreError } from '../../errors.ts'
import type { Packer } from '../wire/compression.ts'
import type { ExtensionRequest } from '../wire/extension-frames.ts'
import { decodeClientFrame, encodeFrame } from '../wire/frame-codec.ts'
import { type ClientFrame, type Frame, type Hello, protocolVersion, type Subscribe } from '../wire/frames.ts'
import { inflatedFrameBytes, listFrames, renewalFrames, type SessionLimits, sessionLimits } from '../wire/limits.ts'
import type { Link, LinkClose, Scheduler } from '../wire/link.ts'
import { type RefusalCode, SessionRefusal } from '../wire/refusal.ts'
import { Batches, type BatchOwner, type RefusedBatch } from './batches.ts'
import type { Budget } from './budget.ts'
import type { Extensions } from './extensions.ts'
import { Greeting } from './greeting.ts'
import { listedFrames } from './listed-frames.ts'
import type { HostedList, Principal, SessionHost } from './ports.ts'
import { type SessionBudgets, sessionBudgets } from './session-budgets.ts'
import { Subscriptions, type SubscriptionsOwner } from './subscriptions.ts'
import { TokenBucket } from './token-bucket.ts'

/** The connection and dependencies of a `ServerSession`. */
export interface ServerSessionOptions {
  /** The connection to the client. */
  readonly link: Link
  /** Authenticates the client and opens its documents. */
  readonly host: SessionHost
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Identifies the session in logs and in presence. */
  readonly name: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<SessionLimits>
  /** Budgets shared by all connections of a host. By default, the session gets its own. */
  readonly budgets?: SessionBudgets
  /** Compresses and decompresses payloads. Shared by all connections of a host. */
  readonly packer: Packer
  /** The extension channels that the host serves. */
  readonly extensions?: Extensions
  /** Receives session events, for logging. */
  readonly observer?: SessionObserver
}

/** Callbacks for logging the course of a server session. */
export interface SessionObserver {
  /** The client was admitted. */
  admitted?(principal: Principal, hello: Hello): void
  /** A subscription was refused or revoked, or a batch of changes was refused. */
  refused?(refused: RefusedDocument): void
  /** Called once when the connection ends, with the reason, or undefined if the client disconnected. */
  ended?(code: RefusalCode | undefined): void
  /** An unexpected failure. */
  fault?(error: unknown): void
}

/** A refusal of a subscription or batch, as reported to a `SessionObserver`. */
export interface RefusedDocument {
  /** Id of the document, as the client sent it. */
  readonly document: string
  /** The reason that was sent to the client. */
  readonly code: RefusalCode
  /** The store's error, if that caused the refusal. */
  readonly cause?: StoreError
}

/** WebSocket close code for each fatal refusal. The default is 1008. */
const closeCodes: Readonly<Partial<Record<RefusalCode, LinkClose>>> = {
  internal: 1011,
  payload_too_large: 1009,
  malformed: 1002,
  rate_limited: 1013,
  quota_exceeded: 1013,
}

/** A connection is dropped when its unsent data exceeds this multiple of `socketBytesMax`. */
const UNREAD_SOCKETS_MAX = 4

/** Serves the sync protocol to one client. Pass incoming frames to `receive`; responses leave through the link. */
export class ServerSession implements SubscriptionsOwner, BatchOwner {
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: SessionLimits
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Authenticates the client and opens its documents. */
  readonly host: SessionHost
  readonly pending: Budget
  readonly following: Budget
  readonly #link: Link
  readonly #options: ServerSessionOptions
  readonly #frames: TokenBucket
  readonly #greeting: Greeting
  readonly #batches: Batches = new Batches(this)
  readonly #subscriptions: Subscriptions
  #list: HostedList | undefined
  #hasEnded = false
  #scheduled = false
  /** The latest renewed credential, while it is being checked. */
  #renewal: Hello | undefined
  #heardMs: number
  #timer: () => void

  constructor(options: ServerSessionOptions) {
    const { link, host, scheduler } = options
    const limits = { ...sessionLimits, ...options.limits }
    const { pending, subscriptions } = options.budgets ?? sessionBudgets(limits)
    this.#options = options
    this.#link = link
    this.host = host
    this.scheduler = scheduler
    this.limits = limits
    this.pending = pending
    this.following = subscriptions
    this.#heardMs = scheduler.nowMs()
    this.#greeting = new Greeting(limits)
    this.#subscriptions = new Subscriptions(this, this.#batches)
    this.#frames = new TokenBucket(limits.framesPerSecondMax, limits.framesBurstMax, this.#heardMs)
    this.#timer = scheduler.after(limits.helloMsMax, () =>
      this.end(1008, 'timeout', 'the first frame did not arrive in time'),
    )
  }

  get name(): string {
    return this.#options.name
  }

  get principal(): Principal | undefined {
    return this.#greeting.principal
  }

  get packer(): Packer {
    return this.#options.packer
  }

  /** Whether the session is over, whichever side ended it. */
  get hasEnded(): boolean {
    return this.#hasEnded
  }

  /** Sends batched presence. Returns whether the client is owed no response or update. */
  prepareToPark(): boolean {
    const isQuiet = this.#subscriptions.settle() && !this.#scheduled && !this.#renewal && this.pending.used === 0
    return isQuiet && this.principal !== undefined
  }

  get waitingBytes(): number {
    return this.#link.waitingBytes
  }

  /** The subscribe requests of all open and opening documents. */
  get followed(): readonly Subscribe[] {
    return this.#subscriptions.requests
  }

  /** Revokes an open or pending subscription and sends the client the reason. Other documents are unaffected. */
  endDocument(request: Subscribe, refusal: SessionRefusal): void {
    if (!this.#subscriptions.revoke(request, refusal)) return
    this.#options.observer?.refused?.({ document: request.id, code: refusal.code })
  }

  /** Handles a message received on the connection. */
  receive(bytes: Uint8Array): void {
    if (this.heard()) this.#handle(bytes)
  }

  /** Counts any incoming message towards the frame rate limit. Returns whether it may be processed. */
  heard(): boolean {
    if (this.#hasEnded) return false
    this.#heardMs = this.scheduler.nowMs()
    const retryAfterMs = this.#frames.take(this.#heardMs)
    if (retryAfterMs > 0) this.fail(new SessionRefusal('rate_limited', 'rate limit exceeded', { retryAfterMs }))
    return !this.#hasEnded
  }

  inflated(bytes: number): void {
    this.#frames.spend(bytes / inflatedFrameBytes)
  }

  #handle(bytes: Uint8Array): void {
    if (this.#hasEnded) return
    try {
      if (bytes.length > this.limits.frameBytesMax) {
        throw new SessionRefusal('payload_too_large', `a frame must be at most ${this.limits.frameBytesMax} bytes`)
      }
      if (this.#greeting.isPending) this.#greeting.keep(bytes)
      else this.#take(decodeClientFrame(bytes))
    } catch (error) {
      this.fail(error)
    }
  }

  #take(frame: ClientFrame): void {
    const { principal } = this
    const { awaited } = this.#greeting
    if (awaited !== undefined && frame.kind !== awaited) {
      throw new SessionRefusal('malformed', `expected the ${awaited} frame`)
    }
    switch (frame.kind) {
      case 'hello':
        this.#greeting.begin(frame)
        if (this.#greeting.awaited === undefined) this.#greet(frame)
        break
      case 'auth':
        if (principal === undefined) this.#greet(this.#greeting.authenticated(frame.credential))
        else this.#renew(this.#greeting.authenticated(frame.credential))
        break
      case 'subscribe':
        this.#subscriptions.subscribe(frame, principal as Principal)
        break
      case 'changes':
        this.#subscriptions.require(frame.handle)
        this.#batches.changes(frame, principal as Principal)
        break
      case 'upload':
        this.#subscriptions.require(frame.handle)
        this.#batches.uploadPart(frame, principal as Principal)
        break
      case 'presence':
        this.#subscriptions.presence(frame, principal as Principal)
        break
      case 'broadcast':
        this.#subscriptions.broadcast(frame, principal as Principal)
        break
      case 'request-extension':
        this.#extension(frame, principal as Principal)
        break
      case 'unsubscribe':
        this.#subscriptions.end(frame.handle)
        break
      case 'credit':
        this.#subscriptions.channel(frame.handle)?.credit(frame.bytes)
        break
      case 'list':
        this.#tellDocuments()
        break
      case 'ping':
        this.send({ kind: 'pong', nonce: frame.nonce })
        break
      case 'pong':
        break
    }
  }

  #extension(frame: ExtensionRequest, principal: Principal): void {
    const serve = this.#options.extensions?.[frame.channel]
    if (serve) this.#subscriptions.extension(frame, principal, serve)
  }

  #greet(hello: Hello): void {
    this.host.admit(hello).then(
      (principal) => this.#welcome(principal, hello),
      (error: unknown) => this.fail(error),
    )
  }

  #tellDocuments(): void {
    if (this.host.list === undefined) {
      throw new SessionRefusal('malformed', 'document listing is not supported')
    }
    this.#frames.spend(listFrames)
    this.#list?.stop()
    this.#list = this.host.list(
      () => this.principal,
      (listed) => {
        for (const frame of listedFrames(listed, this.limits.frameBytesMax)) this.send(frame)
      },
    )
  }

  /** Replaces the client's credential. Tabs that share a connection may send several at once; the last one wins. */
  #renew(hello: Hello): void {
    if (this.host.renew === undefined) {
      throw new SessionRefusal('malformed', 'credential renewal is not supported')
    }
    this.#frames.spend(renewalFrames)
    const isBusy = this.#renewal !== undefined
    this.#renewal = hello
    if (!isBusy) void this.#checkRenewals()
  }

  async #checkRenewals(): Promise<void> {
    for (let hello = this.#renewal; hello !== undefined && !this.#hasEnded;) {
      try {
        const renewed = await this.host.renew?.(hello, this.principal as Principal)
        if (renewed !== undefined) {
          this.#greeting.admitted(renewed)
          this.#subscriptions.reviewAccess()
          this.#list?.review()
        }
      } catch (error) {
        // If credentials cannot be checked right now, the client keeps its old one until it expires.
        if (!(error instanceof SessionRefusal && error.code === 'unavailable')) this.fail(error)
      }
      if (this.#renewal === hello) this.#renewal = undefined
      hello = this.#renewal
    }
  }

  #welcome(principal: Principal, hello: Hello): void {
    if (this.#hasEnded) return
    this.#greeting.admitted(principal)
    this.#timer()
    this.#watchIdle()
    this.#options.observer?.admitted?.(principal, hello)
    this.send({
      kind: 'welcome',
      version: protocolVersion,
      storeId: this.host.storeId,
      session: this.name,
      serverMicros: this.scheduler.nowMs() * 1000,
      frameBytesMax: this.limits.frameBytesMax,
      heartbeatMs: Math.floor(this.limits.idleMsMax / 3),
      subject: principal.subject ?? '',
    })
    for (const bytes of this.#greeting.takeQueued()) this.#handle(bytes)
  }

  #watchIdle(): void {
    const left = this.#heardMs + this.limits.idleMsMax - this.scheduler.nowMs()
    if (left <= 0) this.end(1001, 'timeout', 'the connection was idle too long')
    else this.#timer = this.scheduler.after(left, () => this.#watchIdle())
  }

  /** Resumes sending after the socket's buffer has drained. */
  drained(): void {
    this.#pump()
  }

  wake(): void {
    if (this.#scheduled || this.#hasEnded) return
    this.#scheduled = true
    this.scheduler.soon(() => {
      this.#scheduled = false
      this.#pump()
    })
  }

  #pump(): void {
    if (this.#hasEnded) return
    this.#batches.flush()
    this.#subscriptions.sendReady()
  }

  /** Tells the client that its subscription was refused because of `error`. */
  refuseRequest({ id, request }: Subscribe, error: unknown): void {
    this.#refuse({ handle: request, batch: 0, accepted: 0 }, id, error)
  }

  /** Tells the client that a batch of changes was refused because of `error`. */
  refuse(refused: RefusedBatch, error: unknown): void {
    this.#refuse(refused, this.#subscriptions.channel(refused.handle)?.request.id ?? '', error)
  }

  #refuse(refused: RefusedBatch, document: string, error: unknown): void {
    const refusal = this.refusalOf(error)
    const cause = refusal.cause instanceof StoreError ? refusal.cause : undefined
    // A full store lasts, and clients report a delay of their edits only if it has the code of a quota.
    const isFull = refused.batch !== 0 && cause?.code === 'STORE_FULL'
    const { code, message } = isFull
      ? { code: 'quota_exceeded' as const, message: "the server's store is full" }
      : refusal
    const { retryAfterMs } = refusal
    const serverMicros = this.scheduler.nowMs() * 1000
    if (!this.#hasEnded) this.#options.observer?.refused?.({ document, code, ...(cause && { cause }) })
    this.send({ kind: 'refused', ...refused, code, message, retryAfterMs, serverMicros })
  }

  refusalOf(error: unknown): SessionRefusal {
    if (error instanceof SessionRefusal) return error
    this.#options.observer?.fault?.(error)
    return new SessionRefusal('internal', 'internal server error', { cause: error })
  }

  /** Sends a frame without flow control. Drops a client that keeps sending requests but reads no responses. */
  send(frame: Frame): void {
    if (this.#hasEnded) return
    this.#link.send(encodeFrame(frame))
    if (this.#link.waitingBytes <= UNREAD_SOCKETS_MAX * this.limits.socketBytesMax) return
    this.#link.drop()
    this.#close('timeout')
  }

  /** Sends a frame that is already encoded, so that many sessions can share its bytes. */
  sendEncoded(frame: Uint8Array): void {
    this.#link.send(frame)
  }

  fail(error: unknown): void {
    const { code, message, retryAfterMs } = this.refusalOf(error)
    this.end(closeCodes[code] ?? 1008, code, message, { retryAfterMs, windowMs: 0 })
  }

  /** Sends `goodbye` with the reason, and closes the connection. */
  end(close: LinkClose, code: RefusalCode, message: string, retry = { retryAfterMs: 0, windowMs: 0 }): void {
    if (this.#hasEnded) return
    this.#batches.flush()
    this.send({ kind: 'goodbye', code, message, ...retry })
    this.#link.close(close)
    this.#close(code)
  }

  /** Called by the transport when the connection has closed. */
  closed(): void {
    this.#close(undefined)
  }

  #close(code: RefusalCode | undefined): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#timer()
    this.#subscriptions.endAll(code)
    this.#list?.stop()
    this.#options.observer?.ended?.(code)
  }
}
