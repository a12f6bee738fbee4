/** The documents that one connection follows: asked for, served in turn, and left. */
import { AccessWatch } from './access-watch.ts'
import type { Batches } from './batches.ts'
import type { Budget } from './budget.ts'
import { Channel, type ChannelOwner } from './channel.ts'
import type { Packer } from './compression.ts'
import type { Broadcast } from './event-frames.ts'
import type { Frame, Peers, Presence, Subscribe } from './frames.ts'
import { listChannelsMax, type SessionLimits } from './limits.ts'
import type { Scheduler } from './link.ts'
import { peersFrames } from './peers-frames.ts'
import type { Opened, Principal, SessionHost } from './ports.ts'
import type { PresenceWatcher } from './presence-board.ts'
import { type RefusalCode, SessionRefusal } from './refusal.ts'
import { SessionEvents } from './session-events.ts'
import { TokenBucket } from './token-bucket.ts'

/** What subscriptions ask of their session. */
export interface SubscriptionsOwner {
  /** Names the session in presence. */
  readonly name: string
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  readonly host: SessionHost
  /** Documents that are followed over all connections. */
  readonly following: Budget
  /** Present where the client takes deflated payloads. */
  readonly packer: Packer | undefined
  /** Whether the client brings back what was lost here. */
  readonly recovers: boolean
  readonly hasEnded: boolean
  /** The client, as it is at the moment. */
  readonly principal: Principal | undefined
  /** Whether the client is told what it may do. */
  readonly tellsAccess: boolean
  /** Whether the client is told that it has changes which the server has lost. */
  readonly tellsLacking: boolean
  /** Whether the client knows one-off events. */
  readonly takesEvents: boolean
  /** Bytes that were sent and have not left. */
  readonly waitingBytes: number
  send(frame: Frame): void
  sendEncoded(frame: Uint8Array): void
  refuseRequest(request: Subscribe, error: unknown): void
  /** The refusal as the client gets it. */
  refusalOf(error: unknown): SessionRefusal
  /** Something waits to be sent. */
  wake(): void
}

/** A channel, with functions that end its watch of presence and release its share of all subscriptions. */
interface Subscription {
  readonly channel: Channel
  readonly unwatch: () => void
  /** Present where the host forbids anything. */
  readonly access: AccessWatch | undefined
  readonly release: () => void
}

/** The presence of a client that is not there. */
const GONE = new Uint8Array(0)

const ENDED_MAX = 10_000

export class Subscriptions implements ChannelOwner {
  readonly #owner: SubscriptionsOwner
  readonly #batches: Batches
  readonly #requests: TokenBucket
  readonly #events: SessionEvents
  readonly #open = new Map<number, Subscription>()
  /** Handles that were open. Once there are too many to remember, no handle counts as wrong. */
  readonly #ended = new Set<number>()
  /** Channels with something to send, the one that waits longest first. */
  readonly #ready = new Set<Channel>()
  /** What was asked for and is not open yet; with a refusal where it was forbidden meanwhile. */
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

  get packer(): Packer | undefined {
    return this.#owner.packer
  }

  get comparesPositions(): boolean {
    // One protocol version added both.
    return this.#owner.tellsLacking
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

  channel(handle: number): Channel | undefined {
    return this.#open.get(handle)?.channel
  }

  /**
   * Throws `SessionRefusal` for a document that the client never followed here: it would wait for its changes to be stored. Changes of one that has
   * ended may have been on their way.
   */
  require(handle: number): void {
    if (this.#open.has(handle) || this.#ended.has(handle) || this.#ended.size === ENDED_MAX) return
    throw new SessionRefusal('malformed', `no document has the handle ${handle} on this connection`)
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

  /** Takes room for one more document. Answers a function that gives it back. */
  #admit({ tenant }: Principal, { query }: Subscribe): (() => void) | SessionRefusal {
    const { limits, scheduler, following } = this.#owner
    const { channelsMax, retryAfterMs } = limits
    const room = query === undefined ? channelsMax : channelsMax + listChannelsMax
    // First, so that a client with many documents goes on at once over another connection.
    if (this.#open.size + this.#opening.size >= room) {
      return new SessionRefusal('payload_too_large', `at most ${channelsMax} documents at once`)
    }
    const waitMs = this.#requests.take(scheduler.nowMs())
    if (waitMs > 0) {
      return new SessionRefusal('rate_limited', 'too many documents are asked for', { retryAfterMs: waitMs })
    }
    const release = following.take(tenant, 1)
    return release ?? new SessionRefusal('rate_limited', 'too many documents are followed here', { retryAfterMs })
  }

  #begin(opened: Opened, request: Subscribe, release: () => void): void {
    const { document, known, knownCheck, isLacking, isLost = false, isPositionVoid, unmergeable } = opened
    const owner = this.#owner
    const { handle } = document
    // Earlier clients would drop their copy if they were told of another incarnation.
    const revoked = this.#opening.get(request) ?? (owner.tellsLacking ? undefined : unmergeable?.refusal)
    this.#opening.delete(request)
    if (revoked !== undefined || owner.hasEnded || this.#open.has(handle)) {
      document.release()
      release()
      // The one before may be about to leave it, as when a document passes from tab to tab.
      const { retryAfterMs } = this.limits
      const followed = new SessionRefusal('rate_limited', 'this document is followed already', { retryAfterMs })
      owner.refuseRequest(request, revoked ?? followed)
      return
    }
    // Updates that wait to be merged are for clients that were there before.
    document.feed.flush()
    const channel = new Channel(document, request, this)
    channel.mayRecover = isLacking
    const watcher: PresenceWatcher = {
      session: owner.name,
      peers: (peers) => this.#peers(handle, peers),
      ...(owner.takesEvents && { event: (event) => this.#events.deliver(handle, event) }),
    }
    owner.send({
      kind: 'subscribed',
      request: request.request,
      handle,
      incarnation: unmergeable?.as ?? document.incarnation,
      version: isPositionVoid ? 0 : document.feed.version,
      known,
      knownCheck,
      window: channel.window,
      ...(owner.recovers && { isLacking: isLacking || isLost }),
    })
    const unwatch = document.presence.watch(watcher)
    const access = this.#watchAccess(channel, opened)
    this.#open.set(handle, { channel, unwatch, access, release })
    this.#batches.begin(channel, request.type)
    access?.begin()
    // The answer may have exceeded what the client reads.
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
      tell: owner.tellsAccess ? (state) => owner.send({ kind: 'access', handle, ...state }) : undefined,
      hide: () => document.presence.set(owner.name, owner.principal?.node ?? '', GONE),
      end: (code, message) => this.ended(channel, code, message),
      whenBack: owner.tellsLacking ? whenBack : undefined,
    })
  }

  /** Throws `SessionRefusal`. */
  presence({ handle, state }: Presence, principal: Principal): void {
    const { name, limits } = this.#owner
    if (state.length > limits.presenceBytesMax) {
      throw new SessionRefusal('payload_too_large', `presence has at most ${limits.presenceBytesMax} bytes`)
    }
    const subscription = this.#open.get(handle)
    // Readers see others, and are not seen.
    if (subscription === undefined || subscription.access?.isVisible === false) return
    subscription.channel.document.presence.set(name, principal.node, state.slice())
  }

  broadcast(frame: Broadcast, principal: Principal): void {
    const open = this.#open.get(frame.handle)
    const audience = open && { board: open.channel.document.presence, isVisible: open.access?.isVisible !== false }
    this.#events.broadcast(frame, principal, audience)
  }

  /** Presence is the first thing that a slow reader goes without: what counts is the latest state. */
  #peers(handle: number, peers: Peers['peers']): void {
    const { limits } = this.#owner
    for (const frame of peersFrames({ handle, peers }, limits.frameBytesMax)) {
      if (this.#owner.waitingBytes > limits.socketBytesMax) return
      this.#owner.send(frame)
    }
  }

  /** Leaves a document. */
  end(handle: number): void {
    const subscription = this.#open.get(handle)
    if (subscription === undefined) return
    this.#open.delete(handle)
    if (this.#ended.size < ENDED_MAX) this.#ended.add(handle)
    this.#ready.delete(subscription.channel)
    this.#batches.end(handle)
    subscription.unwatch()
    subscription.access?.stop()
    subscription.channel.stop()
    subscription.release()
  }

  /** Ends what was asked for, and answers whether it was open. What is not open yet is refused once it would be. */
  revoke(request: Subscribe, refusal: SessionRefusal): boolean {
    if (this.#opening.has(request)) this.#opening.set(request, refusal)
    for (const { channel } of this.#open.values()) {
      if (channel.request !== request) continue
      this.ended(channel, refusal.code, refusal.message)
      return true
    }
    return false
  }

  /** The client has another credential, which may name other groups. */
  reviewAccess(): void {
    const { principal } = this.#owner
    for (const { access, channel } of [...this.#open.values()]) {
      access?.review()
      if (principal !== undefined) channel.document.review?.(principal)
    }
  }

  endAll(): void {
    for (const handle of [...this.#open.keys()]) this.end(handle)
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
    this.end(channel.handle)
    this.#owner.send({ kind: 'closed', handle: channel.handle, code, message })
  }

  /** Sends what may be sent, one frame of each document in turn, so that a large one does not hold up the others. */
  sendReady(): void {
    for (const channel of this.#ready) {
      if (this.#owner.waitingBytes > this.limits.socketBytesMax) return
      this.#ready.delete(channel)
      const frame = channel.next()
      if (frame === undefined) continue
      this.#owner.sendEncoded(frame)
      // Behind all others: a set keeps the order in which it was filled.
      this.#ready.add(channel)
    }
  }
}
