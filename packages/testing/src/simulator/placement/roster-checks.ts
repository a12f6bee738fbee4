/** The guarantees of the roster. Each check returns the violations that it finds. */
import type { RuleStatus } from '@joinery/sync/placement'
import type { PlacedCluster } from './placed-cluster.ts'
import type { PlacedSimNode } from './placed-node.ts'

/** In a settled cluster, each node has stored an accurate entry for every node. */
export function* checkRosters({ nodes }: PlacedCluster): Iterable<string> {
  for (const node of nodes) {
    if (node.wasPremature) yield `premature: ${node.name} counted as synced before it had the rules`
    for (const { name, storeId, replacements } of nodes) {
      const entry = node.roster.get(name)
      const isAccurate = entry?.storeId === storeId && entry.generation === replacements && entry.state === 'synced'
      if (!isAccurate || entry.hasLeft) yield `the roster of ${node.name} has ${JSON.stringify(entry)} for ${name}`
    }
  }
}

/** Exactly those shards are reported as lost whose only owner got an empty disk. */
export function* checkLosses({ nodes }: PlacedCluster): Iterable<string> {
  for (const node of nodes) {
    const expected = node.replacements === 0 ? 0 : soleShardsOf(node)
    const reported = nodes[0]?.roster.get(node.name)?.lostShards
    if (reported !== expected) yield `expected ${expected} lost shards on ${node.name}, but ${reported} are reported`
  }
}

function soleShardsOf({ placed }: PlacedSimNode): number {
  const { rules = [], nodes: declared = [] } = placed?.status() ?? {}
  const hasOneCopy = ({ copies, regions, nodes }: RuleStatus): boolean =>
    copies === 1 ||
    declared.filter(
      ({ node, region, isRetired }) =>
        !isRetired && regions?.includes(region) !== false && nodes?.includes(node) !== false,
    ).length === 1
  return rules.filter(hasOneCopy).reduce((sum, { owned }) => sum + owned, 0)
}
