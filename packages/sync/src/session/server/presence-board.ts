/**
 * The presence states (cursor, name, colour) of the clients in a document. States are never stored, and expire unless
 * renewed. Traffic grows quadratically with the number of clients, so updates are batched per turn, or longer under
 * load.
 */

import type { SentEvent } from '../wire/event-frames.ts'
import type { Peers } from '../wire/frames.ts'
import { peerBytes, type SessionLimits } from '../wire/limits.ts'
import type { Scheduler } from '../wire/link.ts'
import type { Budget } from './budget.ts'
import { TokenBucket } from './token-bucket.ts'

type Peer = Peers['peers'][number]

interface Present extends Peer {
  readonly untilMs: number
  /** Releases the state's share of the budget. */
  readonly release: () => void
}

/** The limits and dependencies of a `PresenceBoard`. */
export interface PresenceBoardOptions {
  /** The limits in effect for sync connections. */
  readonly limits: SessionLimits
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** The tenant of the document. */
  readonly tenant: string
  /** The memory budget shared by all presence states of a host, in bytes. */
  readonly budget: Budget
}

/** A session that receives the presence states and events of a document. */
export interface PresenceWatcher {
  /** The name of the watching session, which is not sent its own state. */
  readonly session: string
  /** Called with the updated states of other clients. An empty state means that the client has left. */
  peers(peers: readonly Peer[]): void
  /** Called with another client's one-off event. Absent for clients that do not support events. */
  event?(event: SentEvent): void
}

const GONE = new Uint8Array(0)

/** Holds the presence states of one document in memory, and sends updates to its watchers at a limited rate. */
export class PresenceBoard {
  readonly #options: PresenceBoardOptions
  readonly #present = new Map<string, Present>()
  readonly #watchers = new Set<PresenceWatcher>()
  #news = new Map<string, Peer>()
  #sweep: (() => void) | undefined
  /** The earliest time at which the rate limit allows the next update. */
  #nextTellMs = 0
  #toldMs = 0
  /** Rate limit for one-off events, in bytes. */
  #eventBytes: TokenBucket | undefined

  constructor(options: PresenceBoardOptions) {
    this.#options = options
  }

  /** The number of sessions that have a presence state. */
  get size(): number {
    return this.#present.size
  }

  /** Sends a watcher all current states, followed by updates. Returns an unsubscribe function. */
  watch(watcher: PresenceWatcher): () => void {
    this.#watchers.add(watcher)
    if (this.#present.size > 0) watcher.peers([...this.#present.values()])
    return () => {
      this.#watchers.delete(watcher)
      this.set(watcher.session, '', GONE)
    }
  }

  /** Sets a session's presence state. If the new state is empty or exceeds the budget, the presence is removed. */
  set(session: string, node: string, state: Uint8Array): void {
    const known = this.#present.get(session)
    known?.release()
    this.#present.delete(session)
    const taken = state.length === 0 ? undefined : this.#keep(session, node, state)
    if (known === undefined && taken === undefined) return
    if (this.#news.size === 0) this.#tellLater()
    this.#news.set(session, { session, node: known?.node ?? node, state: taken ?? GONE })
  }

  /**
   * Delivers a one-off event to all watchers except `from`, without storing it. Returns 0, or the milliseconds to wait
   * if the event was dropped by the document's rate limit. Static because an instance method would change the public
   * `HostedDocument` interface.
   */
  static broadcast(board: PresenceBoard, event: SentEvent, from: string = event.session): number {
    const { limits, scheduler } = board.#options
    const { presenceBytesPerSecondMax: rate } = limits
    board.#eventBytes ??= new TokenBucket(rate, rate, scheduler.nowMs())
    const waitMs = board.#eventBytes.take(scheduler.nowMs())
    if (waitMs > 0) return waitMs
    board.#eventBytes.spend(board.#watchers.size * (event.payload.length + peerBytes))
    for (const watcher of board.#watchers) if (watcher.session !== from) watcher.event?.(event)
    return 0
  }

  /** Sends the batched updates now. Static for the same reason as `broadcast`. */
  static flush(board: PresenceBoard): void {
    if (board.#news.size > 0) board.#tell()
  }

  #keep(session: string, node: string, state: Uint8Array): Uint8Array | undefined {
    const { limits, scheduler, tenant, budget } = this.#options
    const release = budget.take(tenant, state.length + peerBytes)
    if (release === undefined) return undefined
    const untilMs = scheduler.nowMs() + limits.presenceMsMax
    this.#present.set(session, { session, node, state, untilMs, release })
    this.#sweep ??= scheduler.after(limits.presenceMsMax, () => this.#forgetOld())
    return state
  }

  #tellLater(): void {
    const { scheduler } = this.#options
    const nowMs = scheduler.nowMs()
    // If the clock was set back, the time since the last update is unknown, so do not wait.
    const waitMs = nowMs < this.#toldMs ? 0 : this.#nextTellMs - nowMs
    if (waitMs > 0) scheduler.after(waitMs, () => this.#tell())
    else scheduler.soon(() => this.#tell())
  }

  #tell(): void {
    const { limits, scheduler } = this.#options
    const news = [...this.#news.values()]
    this.#news = new Map()
    for (const watcher of this.#watchers) {
      const others = news.filter(({ session }) => session !== watcher.session)
      if (others.length > 0) watcher.peers(others)
    }
    const bytes = this.#watchers.size * news.reduce((sum, { state }) => sum + state.length + peerBytes, 0)
    this.#toldMs = scheduler.nowMs()
    this.#nextTellMs = this.#toldMs + (bytes * 1000) / limits.presenceBytesPerSecondMax
  }

  #forgetOld(): void {
    const { limits, scheduler } = this.#options
    this.#sweep = undefined
    const nowMs = scheduler.nowMs()
    for (const { session, node, untilMs } of [...this.#present.values()]) {
      if (untilMs <= nowMs) this.set(session, node, GONE)
    }
    if (this.#present.size > 0) {
      this.#sweep = scheduler.after(limits.presenceMsMax / 2, () => this.#forgetOld())
    }
  }
}
