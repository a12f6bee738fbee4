/** Summarizes the placement for operators. */
import type { HandOver } from './hand-over.ts'
import { copiesOf } from './layout.ts'
import type { PlacementRule, PlacementStatus, RuleStatus } from './ports.ts'
import type { Reports } from './reports.ts'
import type { Site } from './site.ts'

export function statusOf(site: Site, reports: Reports, handOver: HandOver): PlacementStatus {
  const { version, placement, shards } = site.layout
  const owned = new Map<string, number>()
  for (const { owners } of shards) for (const node of owners) owned.set(node, (owned.get(node) ?? 0) + 1)
  const nodes = placement.nodes.map((declared) => {
    const { node } = declared
    const handingOver = node === site.options.node ? handOver.remaining : reports.handingOver(node)
    return {
      ...declared,
      isUp: site.isResponsive(node),
      shards: owned.get(node) ?? 0,
      // The last report of a node that has left may be from the middle of its hand-over.
      ...(handingOver !== undefined && site.isUp(node) && { handingOver }),
    }
  })
  return {
    version,
    rules: placement.rules.map((rule) => ruleStatus(site, rule)),
    nodes,
    handOver: handOver.status(),
    receiving: shards.filter(
      (shard) =>
        (shard.rule !== undefined || placement.removed.length > 0) && site.owns(shard) && !reports.isComplete(shard),
    ).length,
  }
}

function ruleStatus(site: Site, { weights: _, ...rule }: PlacementRule): RuleStatus {
  const copies = copiesOf(rule)
  const shards = site.layout.shardsOf(rule.pattern)
  const running = shards.map(({ owners }) => owners.filter((node) => site.isUp(node)).length)
  return {
    ...rule,
    copies,
    shards: shards.length,
    owned: shards.filter((shard) => site.owns(shard)).length,
    underReplicated: running.filter((count) => count < copies).length,
    unavailable: running.filter((count) => count === 0).length,
  }
}
