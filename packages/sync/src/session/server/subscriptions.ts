/** The subscriptions of one connection: opens them, routes their frames and closes them. */

import type { Packer } from '../wire/compression.ts'
import type { Broadcast } from '../wire/event-frames.ts'
import type { ExtensionRequest } from '../wire/extension-frames.ts'
import type { Frame, Peers, Presence, Subscribe } from '../wire/frames.ts'
import { listChannelsMax, type SessionLimits } from '../wire/limits.ts'
import type { Scheduler } from '../wire/link.ts'
import { type RefusalCode, SessionRefusal } from '../wire/refusal.ts'
import { type AccessState, everythingAllowed } from '../wire/roles.ts'
import { AccessWatch } from './access-watch.ts'
import type { Batches } from './batches.ts'
import type { Budget } from './budget.ts'
import { Channel, type ChannelOwner } from './channel.ts'
import type { ServedExtension, ServeExtension } from './extensions.ts'
import { peersFrames } from './peers-frames.ts'
import type { Opened, Principal, SessionHost } from './ports.ts'
import { PresenceBoard, type PresenceWatcher } from './presence-board.ts'
import { SendQueue } from './send-queue.ts'
import { SessionEvents } from './session-events.ts'
import { TokenBucket } from './token-bucket.ts'

/** The session interface that `Subscriptions` depends on. */
export interface SubscriptionsOwner {
  /** Identifies the session in presence. */
  readonly name: string
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly host: SessionHost
  /** Budget for the number of subscriptions across all connections. */
  readonly following: Budget
  /** Present if the client accepts deflated payloads. */
  readonly packer: Packer
  readonly hasEnded: boolean
  /** The client's current identity. */
  readonly principal: Principal | undefined
  /** Bytes buffered in the socket. */
  readonly waitingBytes: number
  send(frame: Frame): void
  sendEncoded(frame: Uint8Array): void
  refuseRequest(request: Subscribe, error: unknown): void
  /** Converts an error to the refusal that is sent to the client. */
  refusalOf(error: unknown): SessionRefusal
  /** Schedules sending of the frames that are ready. */
  wake(): void
}

/** A channel, with functions that stop watching presence and release its share of the subscription budget. */
interface Subscription {
  readonly channel: Channel
  readonly unwatch: () => void
  /** Present if the host has access control. */
  readonly access: AccessWatch | undefined
  readonly release: () => void
  /** The extension channels that the client has used. */
  extensions?: Map<number, ServedExtension>
}

/** The empty presence state, which removes a client's presence. */
const GONE = new Uint8Array(0)

const ENDED_MAX = 10_000

export class Subscriptions implements ChannelOwner {
  readonly #owner: SubscriptionsOwner
  readonly #batches: Batches
  readonly #requests: TokenBucket
  readonly #events: SessionEvents
  readonly #open = new Map<number, Subscription>()
  /** The handles of closed subscriptions. Once this set is full, unknown handles are no longer treated as errors. */
  readonly #ended = new Set<number>()
  readonly #ready = new SendQueue()
  /** Requests that are still opening, each with a refusal if it was revoked in the meantime. */
  readonly #opening = new Map<Subscribe, SessionRefusal | undefined>()

  constructor(owner: SubscriptionsOwner, batches: Batches) {
    const { limits, scheduler } = owner
    this.#owner = owner
    this.#batches = batches
    this.#events = new SessionEvents(owner)
    this.#requests = new TokenBucket(limits.subscribesPerSecondMax, limits.subscribesBurstMax, scheduler.nowMs())
  }

  get storeId(): string {
    return this.#owner.host.storeId
  }

  get packer(): Packer {
    return this.#owner.packer
  }

  get limits(): SessionLimits {
    return this.#owner.limits
  }

  get size(): number {
    return this.#open.size
  }

  get requests(): readonly Subscribe[] {
    return [...this.#opening.keys(), ...[...this.#open.values()].map(({ channel }) => channel.request)]
  }

  /** Sends batched presence. Returns whether every subscription is open, and has been sent all stored changes. */
  settle(): boolean {
    const channels = Array.from(this.#open.values(), ({ channel }) => channel)
    for (const { document } of channels) PresenceBoard.flush(document.presence)
    const hasAll = (channel: Channel): boolean => channel.isCaughtUp && channel.needsAfter >= channel.document.feed.head
    return this.#opening.size === 0 && channels.every(hasAll)
  }

  channel(handle: number): Channel | undefined {
    return this.#open.get(handle)?.channel
  }

  /**
   * Throws `SessionRefusal` for an unknown handle, or the client would wait forever for an acknowledgement. Accepts the
   * handle of a closed subscription, because changes may have been in flight when it closed.
   */
  require(handle: number): void {
    if (this.#open.has(handle) || this.#ended.has(handle) || this.#ended.size === ENDED_MAX) return
    throw new SessionRefusal('malformed', `unknown document handle ${handle} on this connection`)
  }

  subscribe(request: Subscribe, principal: Principal): void {
    const owner = this.#owner
    const release = this.#admit(principal, request)
    if (release instanceof SessionRefusal) {
      owner.refuseRequest(request, release)
      return
    }
    this.#opening.set(request, undefined)
    owner.host.open(principal, request).then(
      (opened) => this.#begin(opened, request, release),
      (error: unknown) => {
        this.#opening.delete(request)
        release()
        owner.refuseRequest(request, error)
      },
    )
  }

  /** Reserves capacity for one subscription. Returns a release function, or a refusal. */
  #admit({ tenant }: Principal, request: Subscribe): (() => void) | SessionRefusal {
    const { limits, scheduler, following, host } = this.#owner
    const { channelsMax, retryAfterMs } = limits
    const room = request.query === undefined ? channelsMax : channelsMax + listChannelsMax
    // Check this before the rate limit, so that the client learns immediately that it needs another connection.
    if (this.#open.size + this.#opening.size >= room) {
      return new SessionRefusal('payload_too_large', `at most ${channelsMax} documents can be open at once`)
    }
    const waitMs = this.#requests.take(scheduler.nowMs())
    if (waitMs > 0) {
      return new SessionRefusal('rate_limited', 'too many subscribe requests', { retryAfterMs: waitMs })
    }
    const release = host.reserve ? host.reserve(request) : following.take(tenant, 1)
    return (
      release ??
      new SessionRefusal('rate_limited', 'too many document subscriptions: close unused documents', { retryAfterMs })
    )
  }

  #begin(opened: Opened, request: Subscribe, release: () => void): void {
    const { document, known, knownCheck, isLacking, isLost = false, isPositionVoid, unmergeableAs } = opened
    const owner = this.#owner
    const { handle } = document
    const revoked = this.#opening.get(request)
    this.#opening.delete(request)
    if (revoked !== undefined || owner.hasEnded || this.#open.has(handle)) {
      document.release()
      release()
      // Retryable: the existing subscription may be about to end, as when a document moves between tabs.
      const { retryAfterMs } = this.limits
      const followed = new SessionRefusal('rate_limited', 'already subscribed to this document', { retryAfterMs })
      owner.refuseRequest(request, revoked ?? followed)
      return
    }
    // Flush before creating the channel, because pending updates are meant only for the existing followers.
    document.feed.flush()
    const channel = new Channel(document, request, this)
    channel.mayRecover = isLacking
    const watcher: PresenceWatcher = {
      session: owner.name,
      peers: (peers) => this.#peers(handle, peers),
      event: (event) => this.#events.deliver(handle, event),
    }
    owner.send({
      kind: 'subscribed',
      request: request.request,
      handle,
      incarnation: unmergeableAs ?? document.incarnation,
      version: isPositionVoid ? 0 : document.feed.version,
      known,
      knownCheck,
      window: channel.window,
      isLacking: isLacking || isLost,
    })
    const unwatch = document.presence.watch(watcher)
    const access = this.#watchAccess(channel, opened)
    this.#open.set(handle, { channel, unwatch, access, release })
    this.#batches.begin(channel, request.type)
    access?.begin()
    // Sending the response may have ended the session, if the client is not reading.
    if (owner.hasEnded) this.end(handle)
    else if (this.channel(handle) === channel) channel.start()
  }

  #watchAccess(channel: Channel, { whenBack }: Opened): AccessWatch | undefined {
    const { document, handle } = channel
    const owner = this.#owner
    if (document.access === undefined) return undefined
    return new AccessWatch({
      access: document.access,
      principal: () => owner.principal,
      tell: (state) => this.#tellAccess(handle, state),
      hide: () => document.presence.set(owner.name, owner.principal?.node ?? '', GONE),
      end: (code, message) => this.ended(channel, code, message),
      whenBack,
    })
  }

  #tellAccess(handle: number, state: AccessState): void {
    this.#owner.send({ kind: 'access', handle, ...state })
    for (const served of this.#open.get(handle)?.extensions?.values() ?? []) served.accessChanged?.()
  }

  /** Passes a message to the feature that serves its channel. Ignores unknown handles, and lists. */
  extension({ handle, channel, payload }: ExtensionRequest, principal: Principal, serve: ServeExtension): void {
    const owner = this.#owner
    const open = this.#open.get(handle)
    if (open === undefined || open.channel.request.query !== undefined) return
    open.extensions ??= new Map()
    const served =
      open.extensions.get(channel) ??
      serve({
        session: owner.name,
        subscription: open.channel,
        get principal() {
          return owner.principal ?? principal
        },
        access: () => open.access?.state ?? everythingAllowed,
        isCongested: () => owner.waitingBytes > owner.limits.socketBytesMax,
        send: (message) => {
          if (this.#open.get(handle) === open) owner.send({ kind: 'extension', handle, channel, payload: message })
        },
      })
    open.extensions.set(channel, served)
    served.receive(payload)
  }

  /** Publishes the client's presence. Throws `SessionRefusal` if the state is too large. */
  presence({ handle, state }: Presence, principal: Principal): void {
    const { name, limits } = this.#owner
    if (state.length > limits.presenceBytesMax) {
      throw new SessionRefusal('payload_too_large', `presence must be at most ${limits.presenceBytesMax} bytes`)
    }
    const subscription = this.#open.get(handle)
    // Clients with the `reader` role receive presence but cannot publish it.
    if (subscription === undefined || subscription.access?.isVisible === false) return
    subscription.channel.document.presence.set(name, principal.node, state.slice())
  }

  broadcast(frame: Broadcast, principal: Principal): void {
    const open = this.#open.get(frame.handle)
    const audience = open && { board: open.channel.document.presence, isVisible: open.access?.isVisible !== false }
    this.#events.broadcast(frame, principal, audience)
  }

  /** Sends presence updates, dropping them if the socket's buffer is full, since later states supersede them. */
  #peers(handle: number, peers: Peers['peers']): void {
    const { limits } = this.#owner
    for (const frame of peersFrames({ handle, peers }, limits.frameBytesMax)) {
      if (this.#owner.waitingBytes > limits.socketBytesMax) return
      this.#owner.send(frame)
    }
  }

  /** Ends a subscription and releases its resources. */
  end(handle: number, code?: RefusalCode): void {
    const subscription = this.#open.get(handle)
    if (subscription === undefined) return
    this.#open.delete(handle)
    if (this.#ended.size < ENDED_MAX) this.#ended.add(handle)
    this.#ready.remove(subscription.channel)
    this.#batches.end(handle)
    for (const served of subscription.extensions?.values() ?? []) served.ended(code)
    subscription.unwatch()
    subscription.access?.stop()
    subscription.channel.stop()
    subscription.release()
  }

  /** Revokes a subscription and returns whether it was open. A pending one is refused once its document loads. */
  revoke(request: Subscribe, refusal: SessionRefusal): boolean {
    if (this.#opening.has(request)) this.#opening.set(request, refusal)
    for (const { channel } of this.#open.values()) {
      if (channel.request !== request) continue
      this.ended(channel, refusal.code, refusal.message)
      return true
    }
    return false
  }

  /** Rechecks access after a credential renewal, which may have changed the client's groups. */
  reviewAccess(): void {
    const { principal } = this.#owner
    for (const { access, channel } of [...this.#open.values()]) {
      access?.review()
      if (principal !== undefined) channel.document.review?.(principal)
    }
  }

  endAll(code: RefusalCode | undefined): void {
    for (const handle of [...this.#open.keys()]) this.end(handle, code)
  }

  ready(channel: Channel): void {
    this.#ready.add(channel)
    this.#owner.wake()
  }

  prepared(bytes: number): void {
    this.#requests.spend(bytes / this.limits.subscribeBytesMax)
  }

  failed(channel: Channel, error: unknown): void {
    const { code, message } = this.#owner.refusalOf(error)
    this.ended(channel, code, message)
  }

  ended(channel: Channel, code: RefusalCode, message: string): void {
    if (this.channel(channel.handle) !== channel) return
    this.end(channel.handle, code)
    this.#owner.send({ kind: 'closed', handle: channel.handle, code, message })
  }

  /** Sends the frames that are ready, until the socket's buffer is full. */
  sendReady(): void {
    while (this.#owner.waitingBytes <= this.limits.socketBytesMax) {
      const frame = this.#ready.next()
      if (frame === undefined) return
      this.#owner.sendEncoded(frame)
    }
  }
}
