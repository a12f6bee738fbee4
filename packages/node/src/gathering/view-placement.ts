/** The placement of a cluster or catalog, which its operator controls with a single rule. */
import {
  type PlacementChange,
  PlacementError,
  type PlacementPlan,
  type PlacementRule,
  weightsOf,
} from '@joinery/sync/placement'
import { placementHostOf } from '../placement/registry.ts'
import type { NodePlacementStatus } from '../placement/types.ts'
import { describeGap } from './gaps.ts'
import type { Gatherer } from './gatherer.ts'

/** Where a cluster's machines or a catalog's entries are stored. */
export interface ShardingRule extends Omit<PlacementRule, 'pattern' | 'confined' | 'weights'> {
  /** Stores each machine of a cluster in the region of the node that it is assigned to. A catalog refuses it. */
  readonly ownRegion?: boolean
}

/** A change of where a cluster's machines or a catalog's entries are stored. */
export type ShardingChange =
  /** Stores each shard on some nodes only. Replaces the earlier rule. */
  | { readonly kind: 'place'; readonly rule: ShardingRule }
  /** Stores everything on all nodes again. */
  | { readonly kind: 'unplace' }
  /**
   * Takes all shards from a node, or lets it own shards again. A retirement needs `acceptLoss` if the rule would lack
   * copies, or if the node is down and may have the only copy of a shard.
   */
  | { readonly kind: 'retire' | 'declare'; readonly node: string; readonly acceptLoss?: boolean }

/** Controls which nodes of a cluster or catalog store which shards. An invalid change throws `PLACEMENT_INVALID`. */
export interface Sharding {
  /** Returns the rule, the nodes and the handovers, or undefined if there has never been a rule. */
  status(): NodePlacementStatus | undefined
  /** Returns what a change would do, without making it. */
  plan(change: ShardingChange): Promise<PlacementPlan>
  /** Makes a change, and returns its plan once the change is durable on this node. */
  change(change: ShardingChange): Promise<PlacementPlan>
}

/** Returns the changes of the placement that set a rule, or remove it if `rule` is undefined. */
export type RuleChanges = (rule: ShardingRule | undefined) => readonly PlacementChange[]

/** For a view whose documents all match one pattern. */
export function singleRule(pattern: string, documents: readonly string[]): RuleChanges {
  return (given) => {
    if (given === undefined) return [{ kind: 'unplace', pattern }]
    const { ownRegion, ...rule } = given
    if (ownRegion) throw new PlacementError('PLACEMENT_INVALID', 'only the machines of a cluster have a region')
    return [{ kind: 'place', rule: { ...rule, pattern, weights: weightsOf(documents) } }]
  }
}

export function viewPlacement(gatherer: Gatherer, ruleChanges: RuleChanges): Sharding {
  const { node } = gatherer.host
  const { controls } = placementHostOf(node)
  const changesOf = (change: ShardingChange): readonly PlacementChange[] => {
    if (change.kind === 'place') return ruleChanges(change.rule)
    return change.kind === 'unplace' ? ruleChanges(undefined) : [change]
  }
  const gapWarnings = async ({ kind }: ShardingChange): Promise<string[]> => {
    const gap = kind === 'retire' ? undefined : await gatherer.unavailable()
    return gap === undefined ? [] : [`${describeGap(gap)}, which cannot move`]
  }
  const warned = (plan: PlacementPlan, more: readonly string[]) => ({ ...plan, warnings: [...plan.warnings, ...more] })
  return {
    status: () => controls.status(),
    plan: async (change) => warned(await controls.rehearse(...changesOf(change)), await gapWarnings(change)),
    async change(change) {
      const warnings = await gapWarnings(change)
      return warned(await controls.change(...changesOf(change)), warnings)
    },
  }
}
