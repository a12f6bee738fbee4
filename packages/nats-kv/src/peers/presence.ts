/**
 * Heartbeats between the agents of a bucket, every half second. NATS clients cannot see when links between servers
 * break, so the heartbeats show when another site disconnects and reconnects.
 */
import type { Subscription } from '@nats-io/transport-node'
import { listen } from '../nats/listen.ts'
import type { Site } from '../nats/site.ts'

/** The payload of an agent's heartbeat. */
export interface Presence {
  /** A random id, regenerated each time the agent starts. */
  readonly instance: string
  readonly node_id: string
  readonly domain?: string
  readonly uptime_ms: number
  /** The number of NATS disconnects. After each one, other sites may have stopped fetching this agent's writes. */
  readonly breaks: number
  /** A digest of all keys, stamps and values, used to check whether two buckets match. */
  readonly sum: string
  /** The highest format in which the agent wants operations. Absent for format 1. */
  readonly format?: number
}

export interface Peer {
  readonly presence: Presence
  readonly heardMs: number
  /** Whether the peer has sent a heartbeat recently. */
  readonly isThere: boolean
  /** Whether both buckets were equal at the last heartbeat. */
  readonly isEqual: boolean
}

/** The reason for an `onArrival` call: the peer is new, has reconnected, or has restarted. */
export type Arrival = 'new' | 'returned' | 'restarted'

export interface PresenceOptions {
  readonly onArrival: (peer: Presence, arrival: Arrival) => void
  /** Called after each heartbeat of another agent. */
  readonly onHeard: () => void
  /** Called when this agent's node name is already in use by an agent that started earlier. */
  readonly onNameTaken: () => void
  readonly own: () => Presence
}

export class PresenceTable {
  readonly #site: Site
  readonly #options: PresenceOptions
  readonly #peers = new Map<string, Peer>()
  #subscription: Subscription | undefined
  #timer: ReturnType<typeof setInterval> | undefined

  constructor(site: Site, options: PresenceOptions) {
    this.#site = site
    this.#options = options
  }

  start(): void {
    const { connection, limits } = this.#site
    this.#subscription = listen(connection, this.#subject, (message) => this.#receive(parsePresence(message.string())))
    this.#timer = setInterval(() => this.#send(), limits.presenceMs)
    this.#send()
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#subscription?.unsubscribe()
  }

  peers(): readonly Peer[] {
    return [...this.#peers.values()]
  }

  get #subject(): string {
    return `joinery.kv.${this.#site.bucket}.presence`
  }

  #send(): void {
    const { connection, lease, limits } = this.#site
    const silent = performance.now() - limits.absenceMs
    for (const [node, peer] of this.#peers) {
      if (peer.isThere && peer.heardMs < silent) this.#peers.set(node, { ...peer, isThere: false })
    }
    // A successor would take the heartbeats of a replaced agent for those of another site with its name.
    if (connection.isClosed() || lease.state !== 'held') return
    connection.publish(this.#subject, JSON.stringify(this.#options.own()))
  }

  #receive(presence: Presence | undefined): void {
    const own = this.#options.own()
    if (presence === undefined || presence.instance === own.instance) return
    if (presence.node_id === own.node_id && isOlder(presence, own)) this.#options.onNameTaken()
    const before = this.#peers.get(presence.node_id)
    if (before === undefined && this.#peers.size === this.#site.limits.peersMax) return
    // Reply with a heartbeat, so that a newly started agent discovers this one immediately.
    if (before?.presence.instance !== presence.instance) this.#send()
    const isEqual = presence.sum === own.sum
    this.#peers.set(presence.node_id, { presence, heardMs: performance.now(), isThere: true, isEqual })
    this.#options.onHeard()
    if (before === undefined) this.#options.onArrival(presence, 'new')
    else if (before.presence.instance !== presence.instance) this.#options.onArrival(presence, 'restarted')
    else if (!before.isThere || before.presence.breaks !== presence.breaks)
      this.#options.onArrival(presence, 'returned')
  }
}

function isOlder(a: Presence, b: Presence): boolean {
  return a.uptime_ms > b.uptime_ms || (a.uptime_ms === b.uptime_ms && a.instance < b.instance)
}

/** Parses a heartbeat. Returns undefined if it is malformed, since any client can publish on the subject. */
function parsePresence(text: string): Presence | undefined {
  try {
    const {
      instance,
      node_id: node,
      domain,
      uptime_ms: uptime,
      breaks,
      sum,
      format,
    } = JSON.parse(text) as Record<string, unknown>
    const isValid =
      typeof instance === 'string' &&
      /^\w{1,64}$/.test(instance) &&
      typeof node === 'string' &&
      typeof uptime === 'number' &&
      typeof breaks === 'number' &&
      typeof sum === 'string' &&
      (domain === undefined || (typeof domain === 'string' && /^[\w-]{1,64}$/.test(domain)))
    if (!isValid) return undefined
    return {
      instance,
      node_id: node,
      uptime_ms: uptime,
      breaks,
      sum,
      ...(typeof domain === 'string' && { domain }),
      ...(typeof format === 'number' && { format }),
    }
  } catch {
    // Not an agent heartbeat. Any client may publish to this subject.
    return undefined
  }
}
