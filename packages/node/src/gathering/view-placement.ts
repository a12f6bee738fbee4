/** The placement of a cluster or catalog, which has at most one rule. */
import type { PlacementChange, PlacementPlan, PlacementRule } from '@joinery/sync/placement'
import { changePlacement } from '../placement/change.ts'
import { placementOf, planPlacement } from '../placement/registry.ts'
import type { NodePlacementStatus } from '../placement/types.ts'
import type { JoineryNode } from '../types.ts'

/** A change of where a cluster's machines or a catalog's entries are stored. */
export type ShardingChange =
  /** Stores each shard on some nodes only. Replaces the earlier rule. */
  | { readonly kind: 'place'; readonly rule: Omit<PlacementRule, 'pattern' | 'confined'> }
  /** Stores everything on all nodes again. */
  | { readonly kind: 'unplace' }
  /** Takes all shards from a node, which may be down, or lets it own shards again. */
  | { readonly kind: 'retire' | 'declare'; readonly node: string }

/** Controls which nodes of a cluster or catalog store which shards. An invalid change throws `PLACEMENT_INVALID`. */
export interface Sharding {
  /** Returns the rule, the nodes and the handovers, or undefined if there has never been a rule. */
  status(): NodePlacementStatus | undefined
  /** Returns what a change would do, without making it. */
  plan(change: ShardingChange): PlacementPlan
  /** Makes a change, and returns its plan once the change is durable on this node. */
  change(change: ShardingChange): Promise<PlacementPlan>
}

/** Throws `PLACEMENT_INVALID` if the node was started without placement. */
export function viewPlacement(node: JoineryNode, pattern: string): Sharding {
  const placement = placementOf(node)
  const withPattern = (change: ShardingChange): PlacementChange => {
    if (change.kind === 'place') return { kind: 'place', rule: { ...change.rule, pattern } }
    return change.kind === 'unplace' ? { kind: 'unplace', pattern } : { kind: change.kind, node: change.node }
  }
  return {
    status: () => placement.status(),
    plan: (change) => planPlacement(node, withPattern(change)),
    change: (change) => changePlacement(node, withPattern(change)),
  }
}
