/** Turns the operator's rule into one for the common home, and with `ownRegion` one for each region. */
import type { JoineryNode, ShardingRule } from '@joinery/node'
import { placementOf } from '@joinery/node'
import { type RuleChanges, singleRule } from '@joinery/node/internal'
import { type PlacementChange, PlacementError } from '@joinery/sync/placement'
import { documentsOf, type Home, homeOf, patternOf } from './names.ts'

export function homeRules(node: JoineryNode): RuleChanges {
  return (given) => {
    const { ownRegion, ...rule } = given ?? {}
    const regions = ownRegion ? regionsOf(node, rule) : []
    const earlier = placementOf(node).status()?.rules ?? []
    const dropped = earlier.flatMap(({ pattern }) => homeOf(pattern) ?? []).filter((each) => !regions.includes(each))
    // In this order, no document is under a wider rule than the old or the new one.
    return [
      ...regions.flatMap((region) => changesOf(region, { ...rule, regions: [region] })),
      ...changesOf(undefined, given && rule),
      ...dropped.flatMap((region) => changesOf(region, undefined)),
    ]
  }
}

function changesOf(home: Home, rule: ShardingRule | undefined): readonly PlacementChange[] {
  return singleRule(patternOf(home), documentsOf(home))(rule)
}

/** Returns the regions that the rule allows, and that have a node to store them. */
function regionsOf(node: JoineryNode, { regions, nodes }: ShardingRule): string[] {
  if (nodes !== undefined) throw new PlacementError('PLACEMENT_INVALID', 'a rule by region cannot also name nodes')
  const declared = placementOf(node).status()?.nodes ?? []
  const isNew = (name: string): boolean => declared.every((each) => each.node !== name)
  const joining = node.status().members.filter((each) => isNew(each.node) && !['left', 'dead'].includes(each.state))
  const found = new Set([...declared.filter(({ isRetired }) => !isRetired), ...joining].map(({ region }) => region))
  return [...found].filter((region) => region !== '' && (regions?.includes(region) ?? true)).sort()
}
