/**
 * Asks the other nodes what they have of this node's shards. That starts anti-entropy for the shards that differ, and
 * tells when a shard is complete: until then, a document that is absent here may merely not have arrived.
 */
import { pushTo } from '@joinery/core/internal'
import { addHash, type Hash64, sameHash, ZERO } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import type { HandOver } from './hand-over.ts'
import { isOwner, type Layout, type Shard } from './layout.ts'
import { placementKey } from './placement-document.ts'
import type { ShardDigests } from './shard-digests.ts'
import type { Site } from './site.ts'
import { type Report, type ReportRequest, report, type ShardReport } from './wire.ts'

/** After a change of the placement, the first requests are spread over this time per node. */
const SPREAD_MS = 20
/** Nodes that share no shard are asked this many times less often. */
const STRANGER_FACTOR = 10
/** The number of nodes with unfinished work that are asked again per shortest anti-entropy interval. */
const BUSY_REQUESTS = 2

interface Reporter {
  readonly node: NodeId
  /** The shards of rules that both nodes own. */
  readonly shared: readonly Shard[]
  /** The shards of which this node once had everything that the reporter had. */
  readonly matched: Set<Shard>
  last?: { readonly handingOver: number; readonly leaving: ReadonlySet<number> }
  /** Whether the last report left nothing to do. */
  isCalm?: boolean
  /** Cancels the next request. Undefined while one is under way. */
  cancel?: (() => void) | undefined
}

export class Reports {
  readonly #site: Site
  readonly #digests: ShardDigests
  readonly #handOver: HandOver
  readonly #reporters = new Map<NodeId, Reporter>()
  /** The names of the shards that are known to be complete. */
  #complete = new Set<string>()
  /** The last reserved turn. Turns keep the rate of requests independent of the size of the cluster. */
  #turnMs = 0

  constructor(site: Site, digests: ShardDigests, handOver: HandOver) {
    this.#site = site
    this.#digests = digests
    this.#handOver = handOver
    site.callee.serve(report, (from, request, respond) => respond(this.#report(from, request)))
  }

  reset(before: Layout): void {
    const { layout, options } = this.#site
    const owned = layout.shards.filter((shard) => this.#site.owns(shard))
    this.#complete = this.#stillComplete(before, owned)
    const shared = new Map<NodeId, Shard[]>()
    for (const shard of owned) for (const node of shard.owners) pushTo(shared, node, shard)
    const unaffected = this.#unaffected(before, owned)
    for (const { cancel } of this.#reporters.values()) cancel?.()
    this.#reporters.clear()
    this.#turnMs = 0
    for (const { node } of layout.placement.nodes) {
      if (node === options.node) continue
      const reporter = { ...unaffected.get(node), node, shared: shared.get(node) ?? [], matched: new Set<Shard>() }
      this.#reporters.set(node, reporter)
      const withinMs = reporter.isCalm ? Math.ceil(this.#calmMs(reporter)) : SPREAD_MS * layout.placement.nodes.length
      this.#schedule(reporter, options.random(withinMs))
    }
  }

  /**
   * Returns the reporters that a new layout gives no reason to ask early: this node awaits nothing, and they have lost
   * no shard. Otherwise each new node would make all pairs of nodes exchange reports.
   */
  #unaffected(before: Layout, owned: readonly Shard[]): ReadonlyMap<NodeId, Reporter> {
    const { shards } = this.#site.layout
    const hasSameShards =
      shards.length === before.shards.length && shards.every(({ name }, i) => name === before.shards[i]?.name)
    const awaited = this.#reported(owned.filter(({ rule }) => rule !== undefined))
    if (!hasSameShards || awaited.some(({ name }) => !this.#complete.has(name))) return new Map()
    const givers = new Set(
      before.shards.flatMap(({ owners }, i) => owners.filter((node) => !shards[i]?.owners.includes(node))),
    )
    return new Map([...this.#reporters].filter(([node, { isCalm }]) => isCalm && !givers.has(node)))
  }

  #stillComplete(before: Layout, owned: readonly Shard[]): Set<string> {
    const { layout, options } = this.#site
    const [version, ...stored] = options.checkpoint?.split(' ') ?? []
    const indexes = new Set(version === layout.version && before.version === '' ? stored.map(Number) : [])
    // The documents of a removed rule move to the next less specific one.
    const removed = before.placement.rules.filter(({ pattern }) => layout.shardsOf(pattern).length === 0)
    const growing = new Set(removed.map(({ pattern }) => layout.shardOf(pattern).rule))
    const complete = owned.filter(
      ({ index, name, rule }) => indexes.has(index) || (this.#complete.has(name) && !growing.has(rule)),
    )
    return new Set(complete.map(({ name }) => name))
  }

  /** Returns the version of the placement and the indexes of the complete shards, separated by spaces. */
  checkpoint(): string {
    const { version, shards } = this.#site.layout
    return [version, ...shards.filter((shard) => this.isComplete(shard)).map(({ index }) => index)].join(' ')
  }

  /** Asks a node that has become reachable. */
  reached(node: NodeId): void {
    const reporter = this.#reporters.get(node)
    if (reporter?.cancel !== undefined) this.#schedule(reporter, 0)
  }

  handingOver(node: NodeId): number | undefined {
    return this.#reporters.get(node)?.last?.handingOver
  }

  /** Returns the nodes that may have documents of an owned shard that have never been here. */
  sourcesOf(shard: Shard): NodeId[] {
    if (this.#complete.has(shard.name)) return []
    const sources = this.#site.others().filter((node) => {
      const { last, matched } = this.#reporters.get(node) as Reporter
      return isOwner(node, shard) ? !matched.has(shard) : (last?.leaving.has(shard.index) ?? true)
    })
    if (sources.length === 0) this.#complete.add(shard.name)
    return sources
  }

  isComplete(shard: Shard): boolean {
    return this.#site.owns(shard) && this.sourcesOf(shard).length === 0
  }

  #schedule(reporter: Reporter, ms: number): void {
    reporter.cancel?.()
    reporter.cancel = this.#site.delays.after(this.#site.parts.context.jitter(ms), () => this.#ask(reporter))
  }

  #ask(reporter: Reporter): void {
    const { layout, caller, parts } = this.#site
    const { antiEntropyMaxMs } = parts.context.limits
    const { node, shared } = reporter
    if (!this.#site.isUp(node)) {
      this.#schedule(reporter, antiEntropyMaxMs)
      return
    }
    reporter.cancel = undefined
    const isFull = this.#reported(shared).some((shard) => !this.isComplete(shard))
    caller.call(node, report, { version: layout.version, sum: this.#sumOf(shared), isFull }, (result) => {
      if (this.#site.layout !== layout) return
      if (result === undefined) this.#comparePlacement(node)
      reporter.isCalm = result !== undefined && this.#take(reporter, result)
      this.#schedule(reporter, reporter.isCalm ? this.#calmMs(reporter) : this.#nextTurn())
    })
  }

  #calmMs({ shared }: Reporter): number {
    return this.#site.parts.context.limits.antiEntropyMaxMs * (shared.length === 0 ? STRANGER_FACTOR : 1)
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
    return differing.length === 0 && handingOver === 0
  }

  #takeShard({ node, matched }: Reporter, theirs: ShardReport): boolean {
    const shard = this.#site.layout.shards[theirs.shard]
    if (shard === undefined || !this.#site.owns(shard) || !isOwner(node, shard)) return true
    const isEqual = sameHash(theirs.root, this.#digests.of(shard).root)
    if (isEqual || theirs.count === 0) {
      matched.add(shard)
      if (theirs.isComplete) this.#complete.add(shard.name)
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
      return { shard: shard.index, root, count, isComplete: this.isComplete(shard) }
    })
    const leaving = this.#handOver.shards.filter((shard) => isOwner(from, shard)).map(({ index }) => index)
    return { handingOver: this.#handOver.remaining, leaving, shared }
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
