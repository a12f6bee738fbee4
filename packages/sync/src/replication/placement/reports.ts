/**
 * Asks the other nodes what they have of this node's shards. That starts anti-entropy for the shards that differ, and
 * tells when a shard is complete: until then, a document that is absent here may merely not have arrived. A node that
 * shares no shard with this one is asked only until it has nothing left to hand over.
 */
import { pushTo } from '@joinery/core/internal'
import type { CatchUp } from '../catch-up/catch-up.ts'
import { addHash, type Hash64, readHash, sameHash, ZERO } from '../hash64.ts'
import { hash } from '../messages/codecs.ts'
import type { NodeId } from '../messages/messages.ts'
import { Completion } from './completion.ts'
import type { HandOver } from './hand-over.ts'
import { isOwner, type Layout, type Shard } from './layout.ts'
import { placementKey } from './placement-document.ts'
import type { ShardDigests } from './shard-digests.ts'
import type { Site } from './site.ts'
import { complete, encode, HANDED_OVER, type Report, type ReportRequest, report, type ShardReport } from './wire.ts'

/** After a change of the placement, the first requests are spread over this time per node. */
const SPREAD_MS = 20
/** The time per node for which a bystander waits for the end of a hand-over, before it asks for the progress. */
const PATIENCE_MS = 200
/** The number of nodes with unfinished work that are asked again per shortest anti-entropy interval. */
const BUSY_REQUESTS = 2

interface Reporter {
  readonly node: NodeId
  /** The shards of rules that both nodes own. */
  readonly shared: readonly Shard[]
  /** The shards of which this node once had everything that the reporter had. */
  readonly matched: Set<Shard>
  last?: { readonly handingOver: number; readonly leaving: ReadonlySet<number> } | undefined
  /** Whether the last report left nothing to do. */
  isCalm?: boolean
  /** Cancels the next request. Undefined while one is under way. */
  cancel?: (() => void) | undefined
}

export class Reports {
  readonly #site: Site
  readonly #digests: ShardDigests
  readonly #handOver: HandOver
  readonly #catchUp: CatchUp
  readonly #reporters = new Map<NodeId, Reporter>()
  readonly #completion: Completion
  /** The last reserved turn. Turns keep the rate of requests independent of the size of the cluster. */
  #turnMs = 0
  /** The version under which each node last announced the end of its hand-over. It may be ahead of this node's. */
  readonly #announced = new Map<NodeId, string>()
  #mustAnnounce = false

  constructor(site: Site, digests: ShardDigests, handOver: HandOver, catchUp: CatchUp) {
    this.#catchUp = catchUp
    this.#site = site
    this.#digests = digests
    this.#handOver = handOver
    this.#completion = new Completion(site, (shard) => this.#awaited(shard))
    site.callee.serve(report, (from, request, respond) => respond(this.#report(from, request)))
  }

  reset(before: Layout): void {
    const { layout, options } = this.#site
    const owned = layout.shards.filter((shard) => this.#site.owns(shard))
    this.#completion.reset(before, owned)
    const shared = new Map<NodeId, Shard[]>()
    for (const shard of owned) for (const node of shard.owners) pushTo(shared, node, shard)
    const unaffected = this.#unaffected(before, owned)
    const givers = giversOf(before, layout)
    this.#mustAnnounce = givers.has(options.node)
    for (const { node, cancel } of this.#reporters.values()) {
      cancel?.()
      if (!shared.has(node)) this.#site.parts.figures.abandon(node)
    }
    this.#reporters.clear()
    this.#turnMs = 0
    for (const { node } of layout.placement.nodes) {
      if (node === options.node) continue
      const reporter = { ...unaffected.get(node), node, shared: shared.get(node) ?? [], matched: new Set<Shard>() }
      this.#reporters.set(node, reporter)
      if (givers.has(node)) reporter.last = undefined
      this.#schedule(reporter, this.#firstMs(reporter))
      this.#takeAnnouncement(reporter)
    }
  }

  /** Returns the time until the first request under a new layout. */
  #firstMs(reporter: Reporter): number {
    const { layout, options } = this.#site
    const { length } = layout.placement.nodes
    if (!reporter.isCalm) return options.random(SPREAD_MS * length)
    const calmMs = Math.ceil(this.#calmMs(reporter))
    if (reporter.last === undefined) return Math.min(PATIENCE_MS * length, calmMs)
    return calmMs === Infinity ? calmMs : options.random(calmMs)
  }

  /** Tells all nodes once that this one has handed over the shards that it lost. A node that misses this asks. */
  announceIfDone(): void {
    if (!this.#mustAnnounce || this.#handOver.remaining > 0) return
    this.#mustAnnounce = false
    const { layout, parts } = this.#site
    const bytes = encode(hash, readHash(layout.version), HANDED_OVER)
    for (const to of this.#reporters.keys()) {
      if (this.#site.isUp(to)) parts.context.emit({ type: 'send', to, bytes, cause: 'control' })
    }
  }

  handedOver(node: NodeId, version: string): void {
    const reporter = this.#reporters.get(node)
    if (reporter === undefined) return
    this.#announced.set(node, version)
    this.#takeAnnouncement(reporter)
  }

  #takeAnnouncement(reporter: Reporter): void {
    if (this.#announced.get(reporter.node) !== this.#site.layout.version) return
    const wasAwaited = reporter.isCalm && reporter.last === undefined && reporter.cancel !== undefined
    reporter.last = { handingOver: 0, leaving: new Set() }
    this.review()
    if (wasAwaited) this.#schedule(reporter, this.#firstMs(reporter))
  }

  /**
   * Returns the reporters that a new layout gives no reason to ask at once, because this node awaits nothing. Otherwise
   * each new node would make all pairs of nodes exchange reports.
   */
  #unaffected(before: Layout, owned: readonly Shard[]): ReadonlyMap<NodeId, Reporter> {
    const hasSameShards = this.#site.layout.hasShardsOf(before)
    const awaited = this.#reported(owned.filter(({ rule }) => rule !== undefined))
    if (!hasSameShards || awaited.some((shard) => !this.#completion.has(shard))) return new Map()
    return new Map([...this.#reporters].filter(([, { isCalm }]) => isCalm))
  }

  /** Call this when shards may have become complete. */
  review(): void {
    this.#completion.reviewSoon()
  }

  /** A node that is first heard of as a suspect must be asked too, or shards would wait until it is declared dead. */
  memberChanged(node: NodeId, isAlive: boolean): void {
    const isUnasked = this.#site.isUp(node) && this.#reporters.get(node)?.isCalm === undefined
    if (isAlive || isUnasked) this.reached(node)
    else this.review()
  }

  /** Asks a node that has become reachable, or is known to have news. */
  reached(node: NodeId): void {
    const reporter = this.#reporters.get(node)
    if (reporter?.cancel !== undefined) this.#schedule(reporter, 0)
  }

  handingOver(node: NodeId): number | undefined {
    return this.#reporters.get(node)?.last?.handingOver
  }

  sourcesOf(shard: Shard): NodeId[] {
    return this.#completion.sourcesOf(shard)
  }

  /** Returns the nodes that have yet to report that they have nothing more of a shard. */
  #awaited(shard: Shard): NodeId[] {
    return this.#site.others().filter((node) => {
      const { last, matched } = this.#reporters.get(node) as Reporter
      return isOwner(node, shard) ? !matched.has(shard) : (last?.leaving.has(shard.index) ?? true)
    })
  }

  isComplete(shard: Shard): boolean {
    return this.#site.owns(shard) && this.sourcesOf(shard).length === 0
  }

  #schedule(reporter: Reporter, ms: number): void {
    reporter.cancel?.()
    reporter.cancel =
      ms === Infinity
        ? () => {}
        : this.#site.delays.after(this.#site.parts.context.jitter(ms), () => this.#ask(reporter))
  }

  #ask(reporter: Reporter): void {
    const { layout, caller, parts } = this.#site
    const { antiEntropyMaxMs } = parts.context.limits
    const { node, shared } = reporter
    if (!this.#site.isUp(node)) {
      parts.figures.abandon(node)
      this.#schedule(reporter, antiEntropyMaxMs)
      return
    }
    reporter.cancel = undefined
    if (shared.length > 0) parts.figures.begun(node, parts.context.nowMs)
    const isFull = this.#reported(shared).some((shard) => !this.isComplete(shard))
    caller.call(node, report, { version: layout.version, sum: this.#sumOf(shared), isFull }, (result) => {
      if (this.#site.layout !== layout) return
      if (result === undefined) this.#comparePlacement(node)
      reporter.isCalm = result !== undefined && this.#take(reporter, result)
      this.review()
      this.#schedule(reporter, reporter.isCalm ? this.#calmMs(reporter) : this.#nextTurn())
    })
  }

  #calmMs({ shared }: Reporter): number {
    return shared.length === 0 ? Infinity : this.#site.parts.context.limits.antiEntropyMaxMs
  }

  /** Reserves the next turn to ask a node with unfinished work, and returns the time until then. */
  #nextTurn(): number {
    const { nowMs, limits } = this.#site.parts.context
    this.#turnMs = Math.max(nowMs + limits.antiEntropyMinMs, this.#turnMs + limits.antiEntropyMinMs / BUSY_REQUESTS)
    // A request that is brought forward does not return its turn, so limit the backlog.
    this.#turnMs = Math.min(this.#turnMs, nowMs + limits.antiEntropyMinMs * this.#reporters.size)
    return this.#turnMs - nowMs
  }

  #comparePlacement(node: NodeId): void {
    const { documents, repair } = this.#site.parts
    const replica = documents.index.peek(placementKey)
    if (replica !== undefined) repair.sendFrontiers(node, [replica])
  }

  /** Returns whether nothing is left to do with this node. */
  #take(reporter: Reporter, { handingOver, leaving, shared }: Report): boolean {
    reporter.last = { handingOver, leaving: new Set(leaving) }
    const differing = shared.filter((each) => !this.#takeShard(reporter, each))
    this.#passCoverage(
      reporter.node,
      shared.filter(({ isComplete }) => !isComplete),
    )
    const { figures, context, roster } = this.#site.parts
    if (differing.some(({ shard }) => shard !== this.#site.layout.common.index))
      figures.differs(context.nowMs, reporter.node)
    else figures.equal(context.nowMs, reporter.node)
    if (differing.length === 0 && reporter.shared.length > 0) roster?.contacts.matched(reporter.node)
    return differing.length === 0 && handingOver === 0
  }

  /** Tells another owner that it has the slices that this node has, in the shards whose digests are equal. */
  #passCoverage(node: NodeId, reports: readonly ShardReport[]): void {
    const { layout, coverage, caller } = this.#site
    const held = reports.flatMap(({ shard: index, root }) => {
      const shard = layout.shards[index]
      const isShared = shard !== undefined && this.#site.owns(shard) && isOwner(node, shard)
      return isShared && sameHash(root, this.#digests.of(shard).root) ? coverage.within(shard) : []
    })
    const slices = coverage.slicing.encode(held)
    if (slices.length > 0) caller.call(node, complete, { version: layout.version, slices }, () => {})
  }

  #takeShard({ node, matched }: Reporter, theirs: ShardReport): boolean {
    const shard = this.#site.layout.shards[theirs.shard]
    if (shard === undefined || !this.#site.owns(shard) || !isOwner(node, shard)) return true
    const isEqual = sameHash(theirs.root, this.#digests.of(shard).root)
    if (isEqual || theirs.count === 0) {
      matched.add(shard)
      if (theirs.isComplete) this.#completion.add(shard)
    }
    // The engine repairs the common shard by itself.
    if (shard.rule === undefined) return isEqual || this.isComplete(shard)
    if (!isEqual) this.#digests.compare(node, shard, theirs)
    return isEqual
  }

  #report(from: NodeId, { version, sum, isFull }: ReportRequest): Report | undefined {
    const reporter = this.#reporters.get(from)
    if (reporter === undefined || version !== this.#site.layout.version) return undefined
    const isEqual = sameHash(sum, this.#sumOf(reporter.shared))
    // This node may be the one to lead the repair.
    if (!isEqual && reporter.isCalm) this.reached(from)
    const shared = (isEqual && !isFull ? [] : this.#reported(reporter.shared)).map((shard) => {
      const { root, count } = this.#digests.of(shard)
      return { shard: shard.index, root, count, isComplete: this.isComplete(shard) && this.#catchUp.isCurrent(shard) }
    })
    const leaving = this.#handOver.shardsFor(from).map(({ index }) => index)
    // The caller must ask again even if only empty shards remain.
    return { handingOver: this.#handOver.remaining || Math.min(1, leaving.length), leaving, shared }
  }

  /** Adds the common shard if documents may be returning to it. */
  #reported(shared: readonly Shard[]): readonly Shard[] {
    const { placement, common } = this.#site.layout
    return placement.removed.length > 0 ? [common, ...shared] : shared
  }

  #sumOf(shards: readonly Shard[]): Hash64 {
    return shards.reduce((sum, shard) => addHash(sum, this.#digests.of(shard).root), ZERO)
  }
}

/** Returns the nodes that have lost a shard, if both layouts have the same shards. */
function giversOf(before: Layout, after: Layout): Set<NodeId> {
  const shards = after.hasShardsOf(before) ? before.shards : []
  return new Set(shards.flatMap(({ owners }, i) => owners.filter((node) => !after.shards[i]?.owners.includes(node))))
}
