/**
 * Presence: ephemeral node state, such as load, that every node keeps in memory only. The highest sequence number wins,
 * and a state expires unless renewed. There are no acknowledgements, since a lost state is soon superseded.
 */
import type { Context } from '../context.ts'
import { NewsQueue } from '../membership/news-queue.ts'
import type { PeerChoice } from '../membership/peer-choice.ts'
import type { NodeId, PresenceNews } from '../messages/messages.ts'

interface Present {
  sequence: number
  /** Undefined once expired. `sequence` is kept a while longer, so that a late message cannot revive the state. */
  state: Uint8Array | undefined
  heardMs: number
}

/**
 * The largest jump in sequence number accepted from a third party. Without a limit, a malicious member could claim the
 * maximum number and block a node's updates. An honest node needs over a century to advance this far.
 */
const HEARSAY_STEP = 2 ** 32

/** Maximum states per message, typically a few kilobytes. */
const STATES_PER_MESSAGE = 32
/** Retransmit multiplier. Half that of membership updates, because a node's next state follows soon. */
const TIMES = 2

export class Presence {
  readonly #context: Context
  readonly #choice: PeerChoice
  readonly #members: () => number
  readonly #present = new Map<NodeId, Present>()
  readonly #queue = new NewsQueue<PresenceNews>({ perMessage: STATES_PER_MESSAGE, times: TIMES })
  #tellMs = Infinity
  #sweepMs = Infinity

  constructor(context: Context, choice: PeerChoice, members: () => number) {
    this.#context = context
    this.#choice = choice
    this.#members = members
  }

  get dueMs(): number {
    return Math.min(this.#tellMs, this.#sweepMs)
  }

  /** Sets this node's presence state and queues it for gossip. */
  set(state: Uint8Array): void {
    const { node } = this.#context.options
    this.#keep({ node, sequence: (this.#present.get(node)?.sequence ?? 0) + 1, state: state.slice() })
  }

  /** The states of all nodes, this one included. */
  *states(): Iterable<readonly [node: NodeId, state: Uint8Array]> {
    for (const [node, { state }] of this.#present) if (state !== undefined) yield [node, state]
  }

  receive(from: NodeId, news: readonly PresenceNews[]): void {
    const own = this.#context.options.node
    for (const each of news) {
      const known = this.#present.get(each.node)
      if (each.node === own) this.#recall(each, known)
      else if (known === undefined || counts(each, known, from === each.node)) {
        if (known !== undefined || this.#present.size < this.#context.limits.membersMax) {
          this.#keep({ ...each, state: each.state.slice() })
        }
      } else if (each.sequence < known.sequence && known.state !== undefined) {
        // Gossip the newer state, so that a restarted node learns its last sequence number.
        this.#tell({ node: each.node, sequence: known.sequence, state: known.state })
      }
    }
  }

  /** Advances this node's sequence number if peers report a higher one from before its restart. */
  #recall({ sequence }: PresenceNews, known: Present | undefined): void {
    const last = known?.sequence ?? 0
    if (sequence <= last || sequence > last + HEARSAY_STEP) return
    const { node } = this.#context.options
    if (known?.state !== undefined) this.#keep({ node, sequence: sequence + 1, state: known.state })
    else this.#present.set(node, { sequence, state: undefined, heardMs: this.#context.nowMs })
  }

  #keep(news: PresenceNews): void {
    const { nowMs, limits } = this.#context
    const { node, sequence, state } = news
    this.#present.set(node, { sequence, state, heardMs: nowMs })
    this.#sweepMs = Math.min(this.#sweepMs, nowMs + limits.presenceMsMax)
    this.#context.emit({ type: 'presence', node, state })
    this.#tell(news)
  }

  #tell(news: PresenceNews): void {
    this.#queue.add(news)
    if (this.#tellMs === Infinity) {
      this.#tellMs = this.#context.nowMs + this.#context.jitter(this.#context.limits.presenceMs)
    }
  }

  wake(): void {
    const { nowMs, limits } = this.#context
    if (this.#tellMs <= nowMs) {
      this.#tellAll()
      this.#tellMs = this.#queue.isEmpty ? Infinity : nowMs + this.#context.jitter(limits.presenceMs)
    }
    if (this.#sweepMs <= nowMs) this.#forgetOld()
  }

  #tellAll(): void {
    const targets = [...this.#choice.targets(new Set()), ...this.#choice.across()]
    if (targets.length === 0) return
    const news = this.#queue.take(this.#members())
    if (news.length === 0) return
    for (const to of targets) this.#context.send(to, { kind: 'presence', news })
  }

  #forgetOld(): void {
    const { nowMs, limits } = this.#context
    this.#sweepMs = Infinity
    for (const [node, present] of this.#present) {
      const ageMs = nowMs - present.heardMs
      if (ageMs >= 2 * limits.presenceMsMax) {
        this.#present.delete(node)
        continue
      }
      if (ageMs >= limits.presenceMsMax && present.state !== undefined) {
        present.state = undefined
        this.#context.emit({ type: 'presence', node, state: undefined })
      }
      const dueMs = present.heardMs + (present.state === undefined ? 2 : 1) * limits.presenceMsMax
      this.#sweepMs = Math.min(this.#sweepMs, dueMs)
    }
  }
}

/** Returns whether a state replaces the known one. A node can override its own expired or forged sequence number. */
function counts({ sequence }: PresenceNews, known: Present, isOwn: boolean): boolean {
  if (sequence > known.sequence) return isOwn || sequence <= known.sequence + HEARSAY_STEP
  return isOwn && (sequence + HEARSAY_STEP < known.sequence || (sequence < known.sequence && known.state === undefined))
}
