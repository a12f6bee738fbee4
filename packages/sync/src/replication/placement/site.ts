/** State shared by the components of placement on one node. It is also the engine's `Distribution`. */
import type { Distribution } from '../distribution.ts'
import type { EngineParts } from '../engine-parts.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import { AwaitedCredits } from './awaited-credits.ts'
import { Callee } from './callee.ts'
import { Caller } from './caller.ts'
import { Coverage } from './coverage.ts'
import { DropHistory } from './drop-history.ts'
import { allows, isOwner, Layout, type Shard } from './layout.ts'
import { isCommonKey, isPlacementKey } from './placement-document.ts'
import type { PlacedOptions, PlacedOutput } from './ports.ts'
import { isOrphan } from './replicas.ts'
import { Delays } from './tasks.ts'

export class Site implements Distribution {
  readonly options: PlacedOptions
  readonly parts: EngineParts
  readonly delays: Delays
  readonly caller: Caller
  readonly callee: Callee
  readonly coverage: Coverage
  readonly awaitedCredits: AwaitedCredits
  /** Replaced whenever the placement changes. Work that began under another layout must check its premises again. */
  layout: Layout = new Layout({ rules: [], removed: [], nodes: [] }, '')
  /** Whether the stored placement is loading or damaged. No other document is exchanged meanwhile. */
  isBlind = false
  /** Whether the store had a placement when the node started. */
  hasStoredPlacement = false
  /** The documents that are being removed from the store. */
  readonly dropping: Set<string> = new Set()
  /** Whether the layout has changed during a drop, which may yet retire the actors of owned documents. */
  hasOutdatedActors = false
  readonly drops: DropHistory = new DropHistory()
  /** The tickets of writes under a lazy rule whose callers wait for a second copy. */
  readonly urgent: Set<number> = new Set()
  /** The outputs that `NodeEngine` does not know. */
  readonly outputs: PlacedOutput[] = []

  constructor(options: PlacedOptions, parts: EngineParts) {
    this.options = options
    this.parts = parts
    this.drops.add(options.drops)
    this.delays = new Delays(parts.context)
    this.caller = new Caller(parts.context, this.delays)
    this.callee = new Callee(parts.context, this.delays)
    this.coverage = new Coverage(this)
    this.awaitedCredits = new AwaitedCredits(this.delays)
  }

  shardOf(key: IncarnationKey): Shard {
    return isPlacementKey(key) || isCommonKey(key) ? this.layout.common : this.layout.shardOf(key.document)
  }

  owns(shard: Shard): boolean {
    return !this.isBlind && isOwner(this.options.node, shard)
  }

  isUp(node: NodeId): boolean {
    return this.parts.membership.roster.has(node)
  }

  /** Like `isUp`, but notices a failure within seconds, and is more often wrong. */
  isResponsive(node: NodeId): boolean {
    return this.isUp(node) && !this.caller.silent.has(node)
  }

  /** Returns the other nodes that may have documents. A retired node that is down has been given up. */
  others(): NodeId[] {
    const { nodes } = this.layout.placement
    return nodes
      .filter(({ node, isRetired }) => node !== this.options.node && (!isRetired || this.isUp(node)))
      .map(({ node }) => node)
  }

  /** Whether a node may read and write the documents of a shard. */
  admits(node: NodeId, { rule }: Shard): boolean {
    if (!rule?.confined) return !this.isBlind
    const region = this.parts.membership.roster.regionOf(node)
    return region !== undefined && allows(rule, { node, region })
  }

  refuse(ticket: number, error: Error): void {
    this.parts.context.emit({ type: 'refused', ticket, error })
  }

  peersOf(key: IncarnationKey): readonly NodeId[] | undefined {
    const { rule, owners } = this.shardOf(key)
    return rule && owners.filter((node) => node !== this.options.node && this.isUp(node))
  }

  isStoredBy(node: NodeId, key: IncarnationKey): boolean {
    return this.isBlind ? isPlacementKey(key) : isOwner(node, this.shardOf(key))
  }

  accepts(key: IncarnationKey, isTombstone: boolean): boolean {
    if (isPlacementKey(key) || isCommonKey(key)) return !isTombstone
    if (this.isBlind || this.dropping.has(key.document)) return false
    if (!isTombstone && isOrphan(this, key)) return false
    if (this.awaitedCredits.has(key.document)) return true
    // A former owner needs the tombstone to carry over its changes that the deleting node had not seen.
    return this.owns(this.shardOf(key)) || (isTombstone && this.parts.documents.index.peek(key) !== undefined)
  }

  isLazy(key: IncarnationKey, ticket: number | undefined): boolean {
    const isUrgent = ticket !== undefined && this.urgent.delete(ticket)
    return !isUrgent && this.shardOf(key).rule?.lazy === true
  }
}
