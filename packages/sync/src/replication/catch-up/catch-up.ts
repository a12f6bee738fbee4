/** Decides for each owned shard whether this node has caught up since it started. See DESIGN.md. */
import { pushTo } from '@joinery/core/internal'
import type { DurableRoster } from '../durable-roster/durable-roster.ts'
import type { NodeId } from '../messages/messages.ts'
import type { Layout, Shard } from '../placement/layout.ts'
import type { StopCheck } from '../placement/ports.ts'
import type { ShardDigests } from '../placement/shard-digests.ts'
import type { Site } from '../placement/site.ts'
import { Source } from './source.ts'
import { checkStop } from './stop-check.ts'
import { serveSurveys } from './surveyor.ts'

/** The number of peers with which a shard is compared, so that a joint restart does not involve all pairs. */
const SOURCES_MAX = 4

/** What a node's copy of a shard is worth. */
export type Standing =
  | 'current'
  /** Another owner has a current copy, or has yet to respond. */
  | 'outdated'
  /** The copy may lack writes, but no owner that responds has a current one. */
  | 'best'

export class CatchUp {
  readonly #site: Site
  readonly #digests: ShardDigests
  readonly #isComplete: (shard: Shard) => boolean
  readonly #sources = new Map<NodeId, Source>()
  /** The names of the current shards. */
  readonly #current = new Set<string>()
  #cancel: () => void = () => {}

  /** @param isComplete whether a shard has been handed over to this node. */
  constructor(site: Site, digests: ShardDigests, isComplete: (shard: Shard) => boolean) {
    this.#site = site
    this.#digests = digests
    this.#isComplete = isComplete
    serveSurveys(site, digests, (shard) => this.isCurrent(shard) && (shard.rule === undefined || isComplete(shard)))
  }

  get #roster(): DurableRoster | undefined {
    const { roster } = this.#site.parts
    return roster?.isCatchingUp ? roster : undefined
  }

  isCurrent({ name }: Shard): boolean {
    return this.#roster === undefined || this.#current.has(name) || this.#roster.state === 'standalone'
  }

  standingOf(shard: Shard): Standing {
    if (this.isCurrent(shard)) return 'current'
    const mayBeCurrent = (node: NodeId): boolean => this.#sources.get(node)?.reported.get(shard) ?? true
    return this.#responding(this.#peersOf(shard)).some(mayBeCurrent) ? 'outdated' : 'best'
  }

  checkStop(then: (check: StopCheck) => void): void {
    checkStop(this.#site, (shard) => this.#peersOf(shard).slice(0, SOURCES_MAX), then)
  }

  reset(before: Layout): void {
    if (!this.#site.layout.hasShardsOf(before)) this.#current.clear()
    this.#sources.clear()
    this.proceed()
  }

  /** Call this at the start, and when a peer may have become reachable or has described itself. */
  proceed(): void {
    if (this.#roster !== undefined) this.#after(0)
  }

  #after(ms: number): void {
    this.#cancel()
    this.#cancel = this.#site.delays.after(ms, () => this.#ask())
  }

  #ask(): void {
    const wanted = new Map<NodeId, Shard[]>()
    const pending = this.#review()
    if (this.#roster === undefined) return
    for (const shard of pending.filter((each) => each.rule === undefined || this.#isComplete(each)))
      for (const node of this.#responding(this.#peersOf(shard))) pushTo(wanted, node, shard)
    for (const [node, shards] of wanted) {
      const source = this.#sources.get(node) ?? new Source(this.#site, this.#digests, node, () => this.#review())
      this.#sources.set(node, source)
      if (!source.isBusy) source.survey(shards)
    }
    const { context } = this.#site.parts
    this.#after(context.jitter(context.limits.antiEntropyMinMs))
  }

  /** Records the shards that have become current, and returns the others. */
  #review(): readonly Shard[] {
    const site = this.#site
    const roster = this.#roster
    if (roster === undefined || site.isBlind) return []
    const { common, shards } = site.layout
    for (const { node, matched } of this.#sources.values()) if (matched.has(common)) roster.received(node)
    const owned = shards.filter((shard) => site.owns(shard) && !this.#current.has(shard.name))
    const pending = owned.filter((shard) => !(roster.hasSynced && this.#hasCaughtUp(shard, roster)))
    for (const shard of new Set(owned).difference(new Set(pending))) this.#current.add(shard.name)
    if (pending.length === 0) roster.isCatchingUp = false
    return pending
  }

  #hasCaughtUp(shard: Shard, roster: DurableRoster): boolean {
    const peers = this.#peersOf(shard)
    const matchOf = (node: NodeId): boolean | undefined => this.#sources.get(node)?.matched.get(shard)
    const responding = this.#responding(peers)
    if (responding.some(matchOf)) return true
    if (responding.some((node) => matchOf(node) === undefined)) return false
    // An empty node says nothing about the writes of a silent one.
    return responding.length === peers.length || responding.some((node) => roster.entryOf(node)?.state === 'synced')
  }

  /** Returns the other nodes that store a shard. Those that are known to be up come first. */
  #peersOf({ rule, owners }: Shard): NodeId[] {
    const site = this.#site
    const all = rule === undefined ? (site.parts.roster?.others ?? []).map(({ node }) => node) : owners
    return all.filter((node) => node !== site.options.node).sort((a, b) => Number(site.isUp(b)) - Number(site.isUp(a)))
  }

  /** The membership is empty after a start, so only a call that has timed out shows that a node is unreachable. */
  #responding(peers: readonly NodeId[]): NodeId[] {
    return peers.filter((node) => !this.#site.caller.silent.has(node)).slice(0, SOURCES_MAX)
  }
}
