/** Decides when, and with whom, a node compares its roster. Contacting a node that is only in the roster redials it. */
import { batches } from '@joinery/core/internal'
import { TokenBucket } from '../../session/server/token-bucket.ts'
import type { Context } from '../context.ts'
import { hashText } from '../hash64.ts'
import { membersPerMessageMax } from '../limits.ts'
import type { Membership } from '../membership/membership.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Entries } from './entries.ts'

/** The sequence of a `pong` that announces a roster. No ping has it. */
export const ANNOUNCEMENT = 0
/** The number of nodes that are redialled per probe interval after a start. */
const REDIALS = 3
/** The number of announcements in quick succession after a change, in addition to log2 of the members. */
const ANNOUNCEMENTS = 3
/** How many whole rosters a node sends per second. A node that gets none announces its own again. */
const ROSTERS_PER_SECOND_MAX = 16

export class Exchange {
  readonly #context: Context
  readonly #entries: Entries
  readonly #membership: Membership
  readonly #budget: TokenBucket
  /** The stored nodes that have not been redialled since the start. */
  #untried: NodeId[] = []
  #quickAnnouncements = 0
  #announceMs = 0
  #redialMs = 0

  constructor(context: Context, entries: Entries, membership: Membership) {
    this.#context = context
    this.#entries = entries
    this.#membership = membership
    this.#budget = new TokenBucket(ROSTERS_PER_SECOND_MAX, ROSTERS_PER_SECOND_MAX, context.nowMs)
  }

  get dueMs(): number {
    return Math.min(this.#announceMs, this.#redialMs)
  }

  start(): void {
    this.#untried = this.#strangers()
  }

  changed(): void {
    const { nowMs, limits } = this.#context
    this.#quickAnnouncements = ANNOUNCEMENTS + Math.ceil(Math.log2(this.#membership.roster.size))
    this.#announceMs = Math.min(this.#announceMs, nowMs + limits.probeMs)
  }

  wake(): void {
    const { nowMs, limits, options } = this.#context
    if (this.#redialMs <= nowMs) {
      this.#redial()
      this.#redialMs = nowMs + this.#context.jitter(this.#untried.length > 0 ? limits.probeMs : limits.gossipIntervalMs)
    }
    if (this.#announceMs > nowMs) return
    const partner = this.#membership.roster.somebody(options.random, new Set([options.node]))
    if (partner !== undefined) this.announce(partner)
    this.#quickAnnouncements = Math.max(0, this.#quickAnnouncements - 1)
    this.#announceMs =
      nowMs + this.#context.jitter(this.#quickAnnouncements > 0 ? limits.probeMs : limits.antiEntropyMaxMs)
  }

  #redial(): void {
    const strangers = this.#strangers()
    const some = this.#untried.length > 0 ? this.#untried.splice(0, REDIALS) : [this.#pick(strangers)]
    for (const node of some) if (node !== undefined && strangers.includes(node)) this.announce(node)
  }

  #pick(nodes: readonly NodeId[]): NodeId | undefined {
    return nodes.length === 0 ? undefined : nodes[this.#context.options.random(nodes.length)]
  }

  /** Returns the nodes of the roster that the membership does not contact, because it does not know them. */
  #strangers(): NodeId[] {
    const self = this.#context.options.node
    return this.#entries
      .all()
      .filter(({ node, hasLeft }) => node !== self && !hasLeft && !this.#membership.knows(node))
      .map(({ node }) => node)
  }

  announce(to: NodeId): void {
    this.#context.send(to, { kind: 'pong', sequence: ANNOUNCEMENT, target: hashText(this.#entries.digest), news: [] })
  }

  send(to: NodeId, wantsReply: boolean): void {
    if (this.#budget.take(this.#context.nowMs) > 0) return
    const { digest } = this.#entries
    const pages = [...batches(this.#entries.all(), membersPerMessageMax)]
    for (const [i, entries] of pages.entries()) {
      this.#context.send(to, { kind: 'roster', digest, wantsReply: wantsReply && i === pages.length - 1, entries })
    }
  }
}
