/** Presence in a document. The local state is throttled, and peers' states expire unless they are renewed. */

import { decodeUtf8, encodeUtf8, type JsonValue } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import type { Host } from '@joinery/http-client/common'
import { refuse } from '@joinery/http-client/common'
import { facadeOf } from '@joinery/http-client/internal'
import type { Peers } from '@joinery/sync'
import type { LiveLimits } from '../common/limits.ts'
import { Listeners } from '../common/listeners.ts'
import type { DocPresence, PresencePeer, TypedPresence } from '../document/presence-types.ts'

export interface PresenceOptions {
  readonly host: Host
  readonly limits: LiveLimits
  readonly send: (state: Uint8Array) => void
}

/** A client's encoded state. A direct one came from its page, and outlasts the subscription. */
export type PeerState = Peers['peers'][number] & { readonly isDirect?: true }

interface Heard {
  readonly isDirect: true | undefined
  readonly peer: PresencePeer
  readonly untilMs: number
}

/** How many times the local state is resent per expiry period. */
const RENEWALS = 3
const GONE = new Uint8Array(0)

export class PresenceState implements DocPresence {
  /** The public object given to the application. */
  readonly facade: DocPresence = facadeOf(this as PresenceState, [
    'set',
    'setPart',
    'update',
    'state',
    'others',
    'subscribe',
    'as',
  ])
  readonly #options: PresenceOptions
  readonly #listeners = new Listeners<[]>()
  readonly #heard = new Map<string, Heard>()
  #others: ReadonlyMap<string, PresencePeer> = new Map()
  /** The parts of the local state by owner, oldest first. This object owns what `set` and `update` write. */
  #parts = new Map<object, unknown>()
  #state: Uint8Array = GONE
  /** Who receives the state: 0 nobody, 1 directly connected pages, 2 also the server. */
  #reach = 0
  #sentMs = -Infinity
  #cancelSend: (() => void) | undefined
  #cancelSweep: (() => void) | undefined

  constructor(options: PresenceOptions) {
    this.#options = options
  }

  get others(): ReadonlyMap<string, PresencePeer> {
    return this.#others
  }

  get state(): JsonValue | undefined {
    return readState(this.#state)
  }

  as<P>(): TypedPresence<P> {
    return this.facade as unknown as TypedPresence<P>
  }

  update(part: object): void {
    const { state = {} } = this
    if (!isObject(state) || !isObject(part)) refuse('CLIENT_ARGUMENT', explain('presence.update() merges only objects'))
    // A removed property must not show through from another owner's part.
    for (const [name, value] of Object.entries(part))
      for (const [, each] of this.#parts) if (value === undefined && isObject(each)) delete each[name]
    this.setPart(this, { ...(this.#parts.get(this) as object), ...part })
  }

  set(state: unknown): void {
    this.setPart(this, state, new Map())
  }

  setPart(owner: object, part: unknown, parts: Map<object, unknown> = new Map(this.#parts)): void {
    parts.delete(owner)
    const copy = readState(encodeState(part))
    if (copy !== undefined) parts.set(owner, copy)
    let state: unknown
    for (const [, each] of parts) state = isObject(state) && isObject(each) ? { ...state, ...each } : each
    const bytes = encodeState(state)
    const { presenceBytesMax } = this.#options.limits
    if (bytes.length > presenceBytesMax) {
      const problem = `presence must be at most ${presenceBytesMax} bytes`
      if (owner === this) refuse('CLIENT_ARGUMENT', problem)
      // Bindings publish in effects and editor updates, where an error would break the page.
      console.warn(`Joinery: ${problem}`)
      if (copy !== undefined) this.setPart(owner, withoutLargest(copy))
      return
    }
    this.#parts = parts
    this.#state = bytes
    this.#sendSoon()
  }

  subscribe(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  /**
   * Clears the presence state when another user signs in.
   * @param isAtStart whether the first connection attempt identified the user. If so, the state belongs to that user
   *   and is kept, unless it was already sent over another tab's connection.
   */
  changeUser(isAtStart: boolean): void {
    if (isAtStart && this.#sentMs === -Infinity) return
    this.#parts.clear()
    this.#state = GONE
  }

  /**
   * Called when the document's subscription starts or ends.
   * @param isKept whether presence continues over direct connections.
   */
  live(isLive: boolean, isKept = false): void {
    const before = this.#reach
    this.#reach = isLive ? 2 : +isKept
    if (this.#reach > before && this.#state.length > 0) this.#sendSoon()
    if (this.#reach >= before) return
    if (!isKept) this.#cancelSend?.()
    // The server resends its states when this client resubscribes.
    for (const [session, { isDirect }] of this.#heard) if (!(isKept && isDirect)) this.#heard.delete(session)
    this.#tell()
  }

  heard(peers: readonly PeerState[]): void {
    const untilMs = this.#options.host.nowMs() + this.#options.limits.presenceMsMax
    for (const { session, node, state, isDirect } of peers) {
      const known = readState(state)
      if (known === undefined) this.#heard.delete(session)
      else this.#heard.set(session, { peer: { session, node, state: known }, untilMs, isDirect })
    }
    this.#tell()
    this.#sweepLater()
  }

  close(): void {
    this.#reach = 0
    this.#cancelSend?.()
    this.#cancelSweep?.()
    this.#listeners.clear()
  }

  #sendSoon(): void {
    const { host, limits } = this.#options
    if (!this.#reach) return
    this.#cancelSend?.()
    const waitMs = this.#sentMs + limits.presenceMsMin - host.nowMs()
    if (waitMs <= 0) this.#send()
    else this.#cancelSend = host.setTimer(waitMs, () => this.#send())
  }

  #send(): void {
    const { host, limits, send } = this.#options
    this.#sentMs = host.nowMs()
    send(this.#state)
    this.#cancelSend =
      this.#state.length > 0 ? host.setTimer(limits.presenceMsMax / RENEWALS, () => this.#send()) : undefined
  }

  #sweepLater(): void {
    if (this.#cancelSweep !== undefined || this.#heard.size === 0) return
    const { host } = this.#options
    const soonest = Math.min(...[...this.#heard.values()].map(({ untilMs }) => untilMs))
    this.#cancelSweep = host.setTimer(Math.max(1, soonest - host.nowMs()), () => {
      this.#cancelSweep = undefined
      const nowMs = host.nowMs()
      for (const [session, { untilMs }] of this.#heard) if (untilMs <= nowMs) this.#heard.delete(session)
      if (this.#heard.size < this.#others.size) this.#tell()
      this.#sweepLater()
    })
  }

  #tell(): void {
    if (this.#others.size === 0 && this.#heard.size === 0) return
    this.#others = new Map([...this.#heard].map(([session, { peer }]) => [session, peer]))
    this.#listeners.emit()
  }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function withoutLargest(part: unknown): unknown {
  const size = (member: unknown): number => encodeState(member).length
  const [largest, ...rest] = isObject(part) ? Object.entries(part).sort((a, b) => size(b) - size(a)) : []
  return largest && Object.fromEntries(rest)
}

const encodeState = (state: unknown): Uint8Array => encodeUtf8(JSON.stringify(state) ?? '')

/** Decodes a client's presence state. Returns undefined if the client has left or the state is invalid. */
function readState(bytes: Uint8Array): JsonValue | undefined {
  try {
    return JSON.parse(decodeUtf8(bytes)) as JsonValue
  } catch {
    // The state is empty once a client has left. Others may send anything, so treat an unreadable one the same way.
    return undefined
  }
}
