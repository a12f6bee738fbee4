/**
 * The first two steps of a comparison, which find the documents in which two nodes differ. Equal nodes exchange only
 * one hash. Otherwise they exchange all frontiers (if both have few documents), a sketch that grows until it can be
 * decoded, or range hashes (if the sketch would be too large).
 */
import type { Context } from '../context.ts'
import type { Digest } from '../digest/digest.ts'
import { compareRanges, wholeRange } from '../digest/ranges.ts'
import { SketchDecoder } from '../digest/sketch.ts'
import type { DocumentIndex } from '../documents/document-index.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { type Hash64, sameHash } from '../hash64.ts'
import type { PeerChoice } from '../membership/peer-choice.ts'
import type { DigestMessage, EqualMessage, MoreMessage, NodeId, RangesMessage } from '../messages/messages.ts'
import { ComparisonFigures } from './figures.ts'
import { Interval } from './interval.ts'
import type { Repair } from './repair.ts'

/** Number of sketch cells in the first request. */
const CELLS_FIRST = 16

/** Maximum number of consecutive differences ignored while changes are in flight. */
const PASSED_OVER_MAX = 3

/** Target number of members that compare with a node concurrently. A higher number would only duplicate traffic. */
const AT_ONCE = 8

const NONE: ReadonlySet<DocumentReplica> = new Set()

/** How many times to ask a peer again for its documents while the local digest stays unchanged. */
const PURSUITS = 3

/** A pending retry of a request for a peer's documents. */
interface Pursuit {
  readonly from: NodeId
  readonly root: Hash64
  readonly dueMs: number
  readonly tries: number
}

/** A sketch that is being decoded. */
interface Reading {
  readonly root: Hash64
  /** The local digest when decoding began. The decoded cells are valid only for this digest. */
  readonly own: Hash64
  readonly decoder: SketchDecoder
}

type RoundMessage = DigestMessage | EqualMessage | MoreMessage | RangesMessage

/** A subset of the documents that is compared separately from the common ones. */
interface Scope {
  readonly digest: Digest
  send(to: NodeId, message: RoundMessage): void
}

export class Rounds {
  readonly #scope: Scope | undefined
  readonly interval: Interval
  readonly #context: Context
  readonly #index: DocumentIndex
  readonly #repair: Repair
  readonly #choice: PeerChoice
  #newsMs = -Infinity
  #passedOver = 0
  #reachedMs = -Infinity
  #pursuit: Pursuit | undefined
  readonly #readings = new Map<NodeId, Reading>()
  #sorted: { readonly root: Hash64; readonly items: readonly Hash64[] } | undefined
  /** When to compare with each peer that sent a change notification, earliest first. */
  readonly #notifications = new Map<NodeId, number>()
  readonly figures: ComparisonFigures = new ComparisonFigures()

  constructor(context: Context, index: DocumentIndex, repair: Repair, choice: PeerChoice, scope?: Scope) {
    this.#scope = scope
    this.#context = context
    this.#index = index
    this.#repair = repair
    this.#choice = choice
    this.interval = new Interval(context)
  }

  get #digest(): Digest {
    return this.#scope?.digest ?? this.#index.common
  }

  #post(to: NodeId, message: RoundMessage): void {
    if (this.#scope === undefined) this.#context.send(to, message, 'repair')
    else this.#scope.send(to, message)
  }

  /** Records that a change was just written or received, which peers may not have yet. */
  news(): void {
    this.#newsMs = this.#context.nowMs
    this.interval.reset()
  }

  /** Returns whether to ignore a difference because it is probably caused by changes still in flight. */
  #isOnItsWay(): boolean {
    const isRecent = this.#newsMs + this.#context.limits.repairAgeMs > this.#context.nowMs
    this.#passedOver = isRecent && this.#passedOver < PASSED_OVER_MAX ? this.#passedOver + 1 : 0
    return this.#passedOver > 0
  }

  wake(): void {
    this.#pursueAgain()
    this.#answerNotifications()
    if (this.interval.dueMs > this.#context.nowMs) return
    this.interval.next()
    const partner = this.#choice.partner()
    if (partner !== undefined) this.begin(partner)
  }

  /**
   * Compares with a newly connected peer immediately, since both sides may have missed changes during a partition. Does
   * so at most once per shortest interval, in case the connection flaps.
   */
  reached(peer: NodeId): void {
    this.interval.reset()
    const { nowMs, limits } = this.#context
    if (this.#reachedMs + limits.antiEntropyMinMs > nowMs || !this.#choice.isAmong(AT_ONCE)) return
    this.#reachedMs = nowMs
    this.begin(peer)
  }

  /**
   * Schedules a comparison when external gossip reports that a peer has new data. The delay lets pushes deliver most of
   * the data first, and coalesces repeated notifications. Only a few of the notified members compare.
   */
  notified(peer: NodeId): void {
    const { nowMs, limits } = this.#context
    const isFull = this.#notifications.size >= limits.digestsMax
    if (isFull || this.#notifications.has(peer) || !this.#choice.isAmong(AT_ONCE)) return
    this.#notifications.set(peer, nowMs + limits.repairAgeMs)
  }

  #answerNotifications(): void {
    for (const [peer, dueMs] of this.#notifications) {
      if (dueMs > this.#context.nowMs) return
      this.#notifications.delete(peer)
      this.begin(peer)
    }
  }

  /** Starts a comparison with a peer immediately. */
  begin(to: NodeId): void {
    this.figures.begun(to, this.#context.nowMs)
    this.#send(to, 0, 0)
  }

  #send(to: NodeId, from: number, count: number): void {
    const { root } = this.#digest
    const cells = count === 0 ? [] : this.#digest.sketch.cells(from, count)
    this.#post(to, { kind: 'digest', root, count: this.#digest.count, from, cells })
  }

  equal(message: EqualMessage): void {
    if (!sameHash(message.root, this.#digest.root)) return
    this.figures.equal(this.#context.nowMs)
    this.interval.equal()
  }

  receive(from: NodeId, message: DigestMessage): void {
    const { root } = this.#digest
    if (sameHash(root, message.root)) {
      this.figures.equal(this.#context.nowMs)
      this.#readings.delete(from)
      this.#post(from, { kind: 'equal', root })
      return
    }
    if (message.cells.length === 0 && this.#isOnItsWay()) return
    this.figures.differs(this.#context.nowMs)
    this.interval.reset()
    const { shortListMax } = this.#context.limits
    if (message.cells.length > 0) this.#read(from, message)
    else if (this.#scope === undefined && this.#digest.count <= shortListMax && message.count <= shortListMax) {
      this.#pursue(from, PURSUITS)
    } else this.#ask(from, message.root, this.#readSoFar(from, message))
  }

  /** Returns how many cells of this sketch were already received, so that decoding resumes after a lost message. */
  #readSoFar(from: NodeId, { root }: DigestMessage): number {
    const known = this.#readings.get(from)
    const isSame = known !== undefined && sameHash(known.root, root) && sameHash(known.own, this.#digest.root)
    return isSame ? known.decoder.length : 0
  }

  /** Sends all frontiers to a peer, and schedules a retry in case the requested documents do not arrive. */
  #pursue(from: NodeId, tries: number): void {
    this.#repair.sendFrontiers(from, this.#index.others(NONE, this.#context.limits.shortListMax), { complete: true })
    if (this.#pursuit !== undefined && this.#pursuit.dueMs > this.#context.nowMs) return
    const dueMs = this.#context.nowMs + this.#context.jitter(this.#context.limits.askAgainMs)
    this.#pursuit = { from, root: this.#digest.root, dueMs, tries }
  }

  #pursueAgain(): void {
    const pursuit = this.#pursuit
    if (pursuit === undefined || pursuit.dueMs > this.#context.nowMs) return
    this.#pursuit = undefined
    if (!sameHash(pursuit.root, this.#digest.root) || pursuit.tries === 0) return
    this.#pursue(pursuit.from, pursuit.tries - 1)
  }

  get dueMs(): number {
    const [notifiedMs = Infinity] = this.#notifications.values()
    return Math.min(this.interval.dueMs, this.#pursuit?.dueMs ?? Infinity, notifiedMs)
  }

  /** Requests more sketch cells. `read` is the number already received. */
  #ask(to: NodeId, root: Hash64, read: number): void {
    const count = Math.min(this.#context.limits.digestCellsMax, Math.max(CELLS_FIRST, Math.ceil(read / 2)))
    this.#post(to, { kind: 'more', root, from: read, count })
  }

  #read(from: NodeId, message: DigestMessage): void {
    const reading = this.#readingOf(from, message)
    if (reading.decoder.length !== message.from) {
      if (message.from > reading.decoder.length) this.#ask(from, message.root, reading.decoder.length)
      return
    }
    const difference = reading.decoder.take(message.cells)
    if (difference !== undefined) {
      this.#readings.delete(from)
      const mine = this.#replicasOf(difference.mine)
      this.#repair.sendFrontiers(from, mine, { unknown: difference.theirs })
      return
    }
    const { length } = reading.decoder
    const useful = 4 * (this.#digest.count + message.count) + CELLS_FIRST
    if (length < Math.min(useful, this.#context.limits.digestCellsTotalMax)) this.#ask(from, message.root, length)
    else {
      this.#readings.delete(from)
      this.#sendRanges(from, wholeRange(this.#items()))
    }
  }

  #readingOf(from: NodeId, { root }: DigestMessage): Reading {
    const own = this.#digest.root
    const known = this.#readings.get(from)
    if (known !== undefined && sameHash(known.root, root) && sameHash(known.own, own)) return known
    const reading: Reading = { root, own, decoder: new SketchDecoder(this.#digest.sketch) }
    this.#readings.delete(from)
    this.#readings.set(from, reading)
    const [oldest] = this.#readings.keys()
    if (this.#readings.size > this.#context.limits.digestsMax && oldest !== undefined) this.#readings.delete(oldest)
    return reading
  }

  /** Sends more sketch cells to a peer. Restarts from the first cell if the request refers to an outdated sketch. */
  more(from: NodeId, message: MoreMessage): void {
    this.interval.reset()
    if (sameHash(message.root, this.#digest.root)) this.#send(from, message.from, message.count)
    else this.#send(from, 0, CELLS_FIRST)
  }

  ranges(from: NodeId, message: RangesMessage): void {
    const { reply, unknown, mine } = compareRanges(this.#items(), message)
    const replicas = this.#replicasOf(mine)
    if (replicas.length > 0 || unknown.length > 0) this.#repair.sendFrontiers(from, replicas, { unknown })
    for (const each of reply) this.#sendRanges(from, each)
  }

  /** Returns at most one message's worth of replicas, as each may need loading. Later comparisons find the rest. */
  #replicasOf(items: readonly Hash64[]): DocumentReplica[] {
    return items.slice(0, this.#context.limits.messageLivesMax).flatMap((item) => this.#index.ofItem(item) ?? [])
  }

  #sendRanges(to: NodeId, ranges: Omit<RangesMessage, 'kind'>): void {
    this.#post(to, { kind: 'ranges', ...ranges })
  }

  /** Returns the digest items in ascending order. Cached until the digest changes. */
  #items(): readonly Hash64[] {
    const { root } = this.#digest
    if (this.#sorted === undefined || !sameHash(this.#sorted.root, root)) {
      const items = [...this.#digest.items()].sort((a, b) => a.high - b.high || a.low - b.low)
      this.#sorted = { root, items }
    }
    return this.#sorted.items
  }
}
