/** Derives from measured links how to reach a region. Without a clear difference, the choice by hash stands. */
import type { LinkCost, NodeId } from '../messages/messages.ts'
import type { Peer, Roster } from '../roster.ts'
import { cheaper, inSeries, isClearlyWorse } from './link-cost.ts'
import type { Links } from './links.ts'

export interface Route {
  /** The cost of this node's best link to the region. */
  readonly direct: LinkCost | undefined
  /** The cost of the best known path: direct, or through one other member. */
  readonly best: LinkCost | undefined
  /** The nodes of this node's region that push to the region. */
  readonly gateways: readonly NodeId[]
  /** The nodes of the region that this node may push to. */
  readonly entries: readonly NodeId[]
}

export function routeTo(region: string, self: Peer, roster: Roster, links: Links): Route {
  if (links.version === 0) {
    // Nothing is measured. This spares each node of a large simulation a pass over all members.
    const [gateways, entries] = [roster.gateways(self.region, region), roster.gateways(region, self.region)]
    return { direct: undefined, best: undefined, gateways, entries }
  }
  const direct = links.bestTo(roster, region)
  if (region === self.region) return { direct, best: direct, gateways: [], entries: [] }
  const best = roster.regions
    .flatMap((each) => roster.nodesOf(each))
    .map((node) => inSeries(links.costTo(node), links.costFrom(node, region)))
    .reduce(cheaper, direct)
  const gateways = electGateways(roster.ranked(self.region, region), (node) =>
    node === self.node ? direct : links.costFrom(node, region),
  )
  const entries = roster.ranked(region, self.region).filter((node) => !isClearlyWorse(links.costTo(node), direct))
  return { direct, best, gateways, entries: entries.slice(0, 2) }
}

/**
 * The first node by hash is always a gateway, so a region has one even if its nodes disagree about costs. The second
 * gives way to a clearly better one.
 */
function electGateways(ranked: readonly NodeId[], costOf: (node: NodeId) => LinkCost | undefined): NodeId[] {
  const candidates = ranked.slice(1)
  const best = candidates.map(costOf).reduce(cheaper, undefined)
  const eligible = candidates.filter((node, rank) => {
    const cost = costOf(node)
    return cost === undefined ? rank === 0 : !isClearlyWorse(cost, best)
  })
  return [...ranked.slice(0, 1), ...eligible.slice(0, 1)]
}
